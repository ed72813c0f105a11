import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

test.each(globSync('docker/krill/patches/data/*.patch'))(
  '%s has a test, or names its suite',
  (file) => {
    const patch = readFileSync(file, 'utf8');
    const [, suite] = /^Suite: (\S+)$/m.exec(patch) ?? [];
    if (suite === undefined) expect(patch).toContain('\n+++ b/tests/');
    else expect(globSync(`packages/*/src/**/${suite}.lab.test.ts`)).toHaveLength(1);
  },
);
