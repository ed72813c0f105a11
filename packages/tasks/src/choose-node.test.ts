import { expect, test } from '@jest/globals';
import { hourMs, type ShutOut } from '@krillmanager/core';
import { nodeChooser, type RunsOn } from './choose-node.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const up = { volume: true, manager: true, seenMs: 0, skewMs: 0 };

/** The nodes that choose themselves. @param first what the others see of the first node */
function chosen(
  runsOn: RunsOn,
  first: object | null | 'no heartbeats',
  upMs = 0,
  shutOut?: object,
) {
  return nodes.flatMap((self, at) => {
    const others = nodes.map((ip, of) => [ip, of === 0 ? first : up]).toSpliced(at, 1);
    const seen = Object.fromEntries(first === 'no heartbeats' ? [] : others);
    let nowMs = 0;
    const link = { seen: () => ({ majority: true, nodes: seen }) };
    const isChosen = nodeChooser(
      link,
      () => nowMs,
      () => shutOut as ShutOut | undefined,
    );
    nowMs = upMs;
    const view = {
      addresses: [self],
      localState: { settings: { nodes } },
      volume: at === 0 && first !== up ? null : {},
      swarm: { leader: at === 2 },
    };
    return isChosen(runsOn, view as never) ? [at + 1] : [];
  });
}

test.each<[RunsOn, string, Parameters<typeof chosen>[1], number[]]>([
  ['leader', 'is up', up, [3]],
  ['lowest-address', 'is up', up, [1]],
  ['lowest-address', 'lacks the volume', { ...up, volume: false }, [2]],
  ['lowest-address', 'is silent', { ...up, seenMs: 2001 }, [2]],
  ['lowest-address', 'has never answered', null, [2]],
  ['lowest-address', 'has no heartbeats, like the others', 'no heartbeats', [3]],
  ['first-two', 'is down for a while', { ...up, seenMs: hourMs - 1 }, [1, 2]],
  ['first-two', 'is cut off for an hour', { ...up, seenMs: hourMs }, [1, 2, 3]],
])('%s, while the first node %s', (runsOn, _what, first, expected) => {
  expect(chosen(runsOn, first)).toEqual(expected);
});

test('a node that has not answered since the agent began gets an hour, too', () => {
  expect(chosen('first-two', null, hourMs - 1)).toEqual([1, 2]);
  expect(chosen('first-two', null, hourMs)).toEqual([1, 2, 3]);
});

test.each([
  ['node', [nodes[0]], [2, 3]],
  ['brick', [nodes[1]], [1, 3]],
  ['link', [nodes[0], nodes[1]], [1, 2]],
])('first-two, while the %s of %j is shut out', (kind, subjects, expected) => {
  expect(chosen('first-two', up, 0, { kind, nodes: subjects })).toEqual(expected);
});
