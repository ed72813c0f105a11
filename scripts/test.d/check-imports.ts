// The part of `lint` that checks the imports of all packages, and who may change a brick.
import { globSync, readFileSync } from 'node:fs';
import { forbiddenImports } from './forbidden-imports.ts';
import { forbiddenWrites } from './forbidden-writes.ts';

const findings = globSync('packages/*/src/**/*.ts').flatMap((file) =>
  [forbiddenImports, forbiddenWrites].flatMap((check) => check(file, readFileSync(file, 'utf8'))),
);
if (findings.length > 0) {
  console.error([...findings, 'The rules are in scripts/test.d/allowed-imports.ts.'].join('\n'));
  process.exitCode = 1;
}
