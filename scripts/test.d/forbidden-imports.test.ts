import { expect, test } from '@jest/globals';
import { allowedImports } from './allowed-imports.ts';
import { forbiddenImports } from './forbidden-imports.ts';

const check = (file: string, specifier: string) =>
  forbiddenImports(`packages/${file}`, `import { a } from '${specifier}';`);

test.each([
  ['tls/src/a.test.ts', '../../testkit/src/until.ts', 'by its name'],
  ['tls/src/a.ts', '@krillmanager/testkit/until', 'the row of tls'],
  ['tls/src/a.ts', '@krillmanager/tasks/testing/try-tasks', 'a helper of tests'],
  ['tls/src/a.test.ts', '@krillmanager/simulation/fake-world', 'not above tls'],
  ['testkit/src/a.ts', '@krillmanager/host', 'not above testkit'],
  ['krillsync/src/a.ts', '@krillmanager/core', 'the row of krillsync'],
  ['cli/src/a.ts', '@krillmanager/agent/logic', 'the row of cli'],
  ['core/src/a.ts', 'node:fs', 'core is pure'],
  ['plan/src/a.ts', 'node:fs', 'plan is pure'],
  ['agent/src/a.ts', 'dockerode', 'only docker'],
  ['agent/src/reconcile/decide/a.ts', '../../status/b.ts', 'a higher layer'],
  ['core/src/base/a.ts', '../config/b.ts', 'a higher layer of core'],
  ['core/src/config/parse/a.ts', '../../ports/b.ts', 'a higher layer of core'],
  ['core/src/status/a.ts', '../index.ts', 'a higher layer of core'],
  ['core/src/model/a.ts', './b.ts', 'its folder is no layer'],
  ['plan/src/steps/a.ts', '../plans/b.ts', 'a higher layer of plan'],
  ['storage/src/brick/a.ts', '../survivors/b.ts', 'a higher layer of storage'],
  ['storage/src/compare/a.ts', '../jobs.ts', 'a higher layer of storage'],
  ['cli/src/a.ts', 'node:child_process', 'start programs with'],
  ['host/src/a.ts', 'execa', 'start programs with'],
  ['new/src/a.ts', './b.ts', 'has no row'],
])('%s must not import %s', (file, specifier, reason) => {
  expect(check(file, specifier)).toEqual([expect.stringContaining(reason)]);
});

test.each([
  ['tls/src/a.test.ts', '@krillmanager/testkit/until'],
  ['cli/src/a.ts', '@krillmanager/machine/machine'],
  ['cli/src/main.ts', '@krillmanager/krillsync'],
  ['agent/src/status/a.ts', '../cluster/b.ts'],
  ['storage/src/tasks/a.ts', '../jobs.ts'],
  ['core/src/ports/a.ts', '../status/b.ts'],
  ['core/src/base/a.test.ts', '../testing/b.ts'],
  ['krill-locks/src/lock-holder.ts', 'node:child_process'],
  ['simulation/src/a.ts', '@krillmanager/cli'],
])('%s may import %s', (file, specifier) => {
  expect(check(file, specifier)).toEqual([]);
});

test.each([
  "import type {\n  A,\n  B,\n} from 'node:fs';",
  "export * from 'node:fs';",
  "import 'node:fs';",
  "const fs = await import(\n  'node:fs'\n);",
])('finds the import in %j', (source) => {
  expect(forbiddenImports('packages/core/src/a.ts', source)).toHaveLength(1);
});

test.each(['krillsync', 'supervisor'])('no row allows the program %s', (program) => {
  const allowed = Object.values(allowedImports).flatMap((row) => row.split(/\s+/));
  expect(allowed.filter((target) => target.split('/')[0] === program)).toEqual([]);
});

test('an import of a type counts', () => {
  const source = "import type { A } from '../ports/a.ts';";
  expect(forbiddenImports('packages/core/src/status/a.ts', source)).toHaveLength(1);
});
