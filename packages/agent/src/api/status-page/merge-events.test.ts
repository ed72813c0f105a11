import { expect, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { recordObservation } from '../../status/history.ts';
import { mergeEvents, stateSinceMs } from './merge-events.ts';
import {
  event,
  first,
  historyOf,
  ips,
  nowMs,
  second,
  statusOf,
  third,
} from './testing/example-cluster.ts';

test('what two nodes saw of a third one is shown once', () => {
  const histories = [
    historyOf([event(third, 'away', [3, 2])]),
    historyOf([event(third, 'away', [2.99, 2.01]), event(third, 'away', [1, null])]),
  ];
  expect(mergeEvents(histories)).toEqual([
    event(third, 'away', [1, null]),
    event(third, 'away', [3, 2]),
  ]);
});

test('a node that was off does not know that Krill moved, and the page does', () => {
  const histories = [
    historyOf([event(first, 'krill', [9, null], 'a')]),
    historyOf([event(second, 'krill', [4, null], 'b')]),
  ];
  expect(mergeEvents(histories)).toEqual([
    event(second, 'krill', [4, null], 'b'),
    event(first, 'krill', [9, 4], 'a'),
  ]);
});

test('the cluster is well since the last fault or move, and not well since the first one', () => {
  const hoursAgo = (isHealthy: boolean, ...events: readonly ReturnType<typeof event>[]) => {
    const histories = [historyOf(events)];
    const since = stateSinceMs(isHealthy, mergeEvents(histories), histories);
    return since === null ? null : (nowMs - since) / hourMs;
  };
  const [over, lasting] = [event(first, 'problem', [5, 4]), event(first, 'problem', [2, null])];
  expect(hoursAgo(true)).toBe(100);
  expect(hoursAgo(true, over)).toBe(4);
  expect(hoursAgo(true, over, event(second, 'krill', [3, null]))).toBe(3);
  expect(hoursAgo(false, over, lasting, event(third, 'away', [1, null]))).toBe(2);
  expect(hoursAgo(false, over)).toBeNull();
});

test('one brick that is behind is one event, although all nodes report a heal', () => {
  const histories = ips.flatMap((ip) => {
    const brick = { complete: true, aheadOf: ip === third ? [] : [third] };
    const status = statusOf(ip, { storage: 'healing', brick, parts: [] });
    return (
      recordObservation(null, { status, heartbeats: { majority: true, nodes: {} }, nowMs }) ?? []
    );
  });
  expect(mergeEvents(histories)).toEqual([event(third, 'healing', [0, null])]);
});
