import { test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import { checkSequences } from './testing/check-sequences.ts';

test(
  'sequences of faults keep progress and freshness, and harm no healthy node',
  async () => {
    await checkSequences({ seed: 1, numRuns: isFull ? 2000 : 500 });
  },
  60 * minuteMs,
);
