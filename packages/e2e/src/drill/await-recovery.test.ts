import { expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { recoveryDeadline } from './await-recovery.ts';

const shutOut = '10.89.0.2 was degraded, and is still shut out';
const healing = 'the bricks are not complete';

test.each([
  ['without a shut-out', 0, 9],
  ['after a backoff of 11 minutes', 11, 19],
  ['if the node is never readmitted', Infinity, 39],
])('a cluster that stays unhealthy becomes overdue %s', (_, readmissionMinute, overdueMinute) => {
  const isOverdue = recoveryDeadline([], 0);
  const verdicts = Array.from({ length: 60 }, (_, minute) =>
    isOverdue(minute < readmissionMinute ? [shutOut, healing] : [healing], minute * minuteMs),
  );

  expect(verdicts.indexOf(true)).toBe(overdueMinute);
});
