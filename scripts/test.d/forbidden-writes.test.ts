import { expect, test } from '@jest/globals';
import { forbiddenWrites } from './forbidden-writes.ts';

const removal = "import {\n  lstat,\n  rm,\n} from 'node:fs/promises';";

test.each([
  ['storage/src/compare/a.ts', removal, 1],
  ['storage/src/survivors/a.ts', "import { copyFileSync } from 'node:fs';", 1],
  ['storage/src/survivors/a.ts', "import * as fs from 'node:fs';", 1],
  ['storage/src/tasks/a.ts', "await runCommand(['rm', '-r', path]);", 1],
  ['agent/src/tasks/a.ts', 'await local.remove(join(paths.brick, name));', 1],
  ['cli/src/a.ts', `${removal} const directory = paths.brick;`, 1],
  ['cli/src/a.ts', removal, 0],
  ['storage/src/brick/rewrite/a.ts', removal, 0],
  ['storage/src/compare/a.test.ts', removal, 0],
  ['storage/src/compare/a.ts', "import { readFile } from 'node:fs/promises';", 0],
])('%s with %j has %i findings', (file, source, count) => {
  expect(forbiddenWrites(`packages/${file}`, source)).toHaveLength(count);
});
