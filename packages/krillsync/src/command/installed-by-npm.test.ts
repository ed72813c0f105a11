import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const environment = { ...process.env, NODE_OPTIONS: '' };

test('runs from below node_modules, where npm puts the sources', () => {
  const scratch = temporaryDirectory();
  const installed = join(scratch, 'node_modules/krillmanager');
  mkdirSync(join(installed, 'packages'), { recursive: true });
  for (const part of ['bin', 'package.json'])
    cpSync(part, join(installed, part), { recursive: true });
  for (const name of ['core', 'rrdp', 'krillsync']) {
    const from = `packages/${name}`;
    const filter = (path: string) => !path.startsWith(`${from}/node_modules`);
    cpSync(from, join(installed, from), { recursive: true, filter });
  }
  // npm installs the root's dependencies there.
  symlinkSync(resolve('node_modules'), join(installed, 'node_modules'));
  const program = join(installed, 'bin/krillsync.js');
  const output = execFileSync(process.execPath, [program, '--version'], { env: environment });
  rmSync(scratch, { recursive: true });
  expect(output.toString()).toMatch(/^\d+\.\d+\.\d+\n$/);
});
