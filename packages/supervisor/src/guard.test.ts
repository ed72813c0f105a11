import { expect, test } from '@jest/globals';
import { decideStart } from './guard.ts';
import type { StartRefusal } from './refusal.ts';

type Row = [unknown, boolean, boolean, string];
const rows: readonly Row[] = [
  ['absent', false, false, 'no initialisation was permitted'],
  ['absent', false, true, 'initialise'],
  ['absent', true, false, 'no record'],
  ['absent', true, true, 'no record'],
  ['initialising', false, false, 'cannot be resumed'],
  ['initialising', false, true, 'cannot be resumed'],
  ['initialising', true, false, 'cannot be resumed'],
  ['initialising', true, true, 'cannot be resumed'],
  ['initialised', false, false, 'data directory is empty'],
  ['initialised', false, true, 'data directory is empty'],
  ['initialised', true, false, 'run'],
  ['initialised', true, true, 'run'],
  ['retired', true, true, 'not known'],
  [undefined, false, true, 'not known'],
];

const modes = { recordedMode: 'testbed', configuredMode: 'testbed' };

test.each(rows)('%s, with content %s, with permit %s: %s', (state, hasContent, permitted, then) => {
  const judged = () => decideStart({ state, hasContent, hasPermit: permitted, ...modes });
  if (then === 'run' || then === 'initialise') expect(judged()).toBe(then);
  else expect(judged).toThrow(then);
});

test.each([
  ['own', 'own', 'resume'],
  ['third-party', 'third-party', 'resume'],
  ['repository', 'repository', 'resume'],
  ['own', 'repository', 'start over'],
  ['testbed', 'testbed', 'start over'],
  ['own', 'third-party', 'start over'],
  ['testbed', 'own', 'start over'],
  // The record of an earlier release has no mode.
  [undefined, 'own', 'start over'],
])(
  'an initialisation of mode %s that died, when %s is configured: %s',
  (recordedMode, configuredMode, then) => {
    for (const hasContent of [true, false]) {
      const found = judgedOrRefused({ hasContent, recordedMode, configuredMode });
      if (then === 'resume') expect(found).toBe('resume');
      else expect(found).toMatchObject({ startOver: true });
    }
  },
);

function judgedOrRefused(evidence: {
  hasContent: boolean;
  recordedMode: unknown;
  configuredMode: unknown;
}) {
  try {
    return decideStart({ state: 'initialising', hasPermit: false, ...evidence });
  } catch (error) {
    return error as StartRefusal;
  }
}
