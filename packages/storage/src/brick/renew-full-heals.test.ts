import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { linkSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from '@jest/globals';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { gfidLinkOf, indexOf } from './brick-layout.ts';
import { renewFullHeals } from './renew-full-heals.ts';

const mark = 'trusted.afr.v-client-0';
const [leftover, pendingNames] = ['000000020000000000000000', '000000020000000000000005'];

testWithViews(
  'a full heal that GlusterFS has skipped is ordered again, except for the keys',
  async () => {
    const brick = temporaryDirectory();
    mkdirSync(indexOf(brick, 'xattrop'), { recursive: true });
    const cases = [
      ['.', leftover, '000000010000000100000001'],
      ['krill/data/tasks', leftover, '000000010000000100000001'],
      ['krill/data/keys', leftover, '0'.repeat(24)],
      ['krill/data/cas', pendingNames, pendingNames],
      ['krill/data/file.json', leftover, leftover],
    ] as const;
    for (const [path, before] of cases) {
      const [entry, gfid] = [join(brick, path), randomUUID()];
      const isFile = path.endsWith('.json');
      if (isFile) writeFileSync(entry, '');
      else mkdirSync(entry, { recursive: true });
      mkdirSync(dirname(gfidLinkOf(brick, gfid)), { recursive: true });
      (isFile ? linkSync : symlinkSync)(entry, gfidLinkOf(brick, gfid));
      writeFileSync(join(indexOf(brick, 'xattrop'), gfid), '');
      execFileSync('setfattr', ['-n', mark, '-v', `0x${before}`, entry]);
    }

    await renewFullHeals(brick);

    const markOf = (path: string) =>
      execFileSync('getfattr', ['--only-values', '-n', mark, path], { cwd: brick }).toString('hex');
    expect(cases.map(([path]) => markOf(path))).toEqual(cases.map(([, , after]) => after));
  },
);
