import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { containerUsage } from './container-usage.ts';

function usageWith(files: Readonly<Record<string, string>>) {
  const root = temporaryDirectory();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  }
  return containerUsage(['c1', 'c2'], root);
}

test('a container has the open files of its busiest process', async () => {
  const usage = await usageWith({
    'proc/1/cgroup': '0::/init.scope',
    'proc/20/cgroup': '0::/system.slice/docker-c1.scope',
    'proc/20/fd/0': '',
    'proc/20/fd/1': '',
    'proc/21/cgroup': '0::/system.slice/docker-c1.scope',
    'proc/21/fd/0': '',
    'proc/23/ended': '',
  });
  expect(usage).toEqual(new Map([['c1', { memory: null, openFiles: 2 }]]));
});

test('memory that the kernel can free does not count, in either version of cgroups', async () => {
  const usage = await usageWith({
    'proc/20/cgroup': '0::/system.slice/docker-c1.scope',
    'sys/fs/cgroup/system.slice/docker-c1.scope/memory.current': '100',
    'sys/fs/cgroup/system.slice/docker-c1.scope/memory.max': '200',
    'sys/fs/cgroup/system.slice/docker-c1.scope/memory.stat': 'anon 60\ninactive_file 30',
    'proc/22/cgroup': '4:memory:/docker/c2\n0::/docker/c2',
    'sys/fs/cgroup/memory/docker/c2/memory.usage_in_bytes': '100',
    'sys/fs/cgroup/memory/docker/c2/memory.limit_in_bytes': '200',
    'sys/fs/cgroup/memory/docker/c2/memory.stat': 'inactive_file 5\ntotal_inactive_file 30',
  });
  const memory = { usedBytes: 70, limitBytes: 200 };
  expect([...usage.values()]).toMatchObject([{ memory }, { memory }]);
});
