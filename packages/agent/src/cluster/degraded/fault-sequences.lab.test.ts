import { test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { checkSequences } from './testing/check-sequences.ts';

test(
  '2,000 sequences of faults keep progress and freshness, and harm no healthy node',
  async () => {
    await checkSequences({ seed: 1, numRuns: 2000 });
  },
  30 * minuteMs,
);
