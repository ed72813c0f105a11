import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';

const script = join(import.meta.dirname, '../../../scripts/krill-tests');

test(
  "Krill's own tests pass with our patches",
  () => {
    const { status, stdout } = spawnSync(script, {
      encoding: 'utf8',
      maxBuffer: Infinity,
      timeout: hourMs,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    process.stderr.write(stdout);
    expect({ status, failures: stdout.match(/^test \S+ \.\.\. FAILED/gm) }).toEqual({
      status: 0,
      failures: null,
    });
    // Cargo also succeeds if it finds no tests.
    expect(stdout).toContain('test functional_old_data ... ok');
  },
  hourMs,
);
