import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { maxOpenFiles } from './open-files.ts';

test('a container has the open files of its busiest process', async () => {
  const proc = temporaryDirectory();
  const processes: readonly (readonly [number, string, number])[] = [
    [1, '0::/init.scope', 9],
    [20, '0::/system.slice/docker-c1.scope', 3],
    [21, '0::/system.slice/docker-c1.scope', 5],
    [22, '9:memory:/docker/c2', 1],
  ];
  for (const [id, cgroup, files] of processes) {
    mkdirSync(join(proc, `${id}/fd`), { recursive: true });
    writeFileSync(join(proc, `${id}/cgroup`), `${cgroup}\n`);
    for (let file = 0; file < files; file += 1) writeFileSync(join(proc, `${id}/fd/${file}`), '');
  }
  mkdirSync(join(proc, '23'));
  expect(await maxOpenFiles(['c1', 'c2', 'c3'], proc)).toEqual(
    new Map([
      ['c1', 5],
      ['c2', 1],
    ]),
  );
});
