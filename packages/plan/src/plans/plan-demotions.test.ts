import { describe as about, expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { cluster, factsOf } from '@krillmanager/core/testing/three-nodes';
import { preflight } from '../checks/preflight.ts';
import type { Observed } from '../state/observed.ts';
import { contents, desired, formed, swarmNode } from '../testing/observations.ts';
import { planInit } from './plan-init.ts';

const seven = [1, 2, 3, 4, 5, 6, 7].map((n) => parseIp(`10.55.0.${n}`));
const at = (...numbers: number[]): readonly Ip[] => numbers.map((n) => seven[n - 1] as Ip);

/** A cluster of seven. The first five are managers. */
function observe(down: readonly number[]): Observed {
  const nodes = seven.map((ip, index) =>
    swarmNode(ip, {
      role: index < 5 ? 'manager' : 'worker',
      ready: !down.includes(index + 1),
    }),
  );
  return {
    ...formed,
    facts: new Map(seven.map((ip) => [ip, formed.facts.get(ip) ?? factsOf(ip, { cluster })])),
    swarmNodes: nodes,
    contents: {
      ...contents,
      settings: { ...desired.settings, nodes: seven },
      members: new Map(seven.map((ip) => [ip, { ip, swarmNodeId: `n-${ip}` }])),
    },
  };
}

const wanted = (nodes: readonly Ip[]) => ({ ...desired, nodes, managers: 3 });

const demoted = (nodes: readonly Ip[], down: readonly number[]): readonly string[] =>
  planInit(observe(down), wanted(nodes)).steps.flatMap((step) =>
    step.kind === 'swarm.demote' ? [step.node.slice(-1)] : [],
  );

about('of five managers, when three are wanted', () => {
  test.each([
    ['the last two are none any more', at(1, 2, 3, 4, 5), [], ['5', '4']],
    ['those that are down go first', at(1, 2, 3, 4, 5), [2, 3], ['3', '2']],
    ['one that is down goes before one that lives', at(1, 2, 3, 4, 5), [3], ['3', '5']],
    ['one that is down goes before one that leaves', at(1, 2, 3, 4, 6), [4], ['4', '5']],
  ] as const)('%s', (_what, nodes, down, expected) => {
    expect(demoted(nodes, down)).toEqual(expected);
  });
});

about('managers that would lose their majority', () => {
  const output = (nodes: readonly Ip[], down: readonly number[]) =>
    preflight(observe(down), wanted(nodes)).filter(({ message }) => message.includes('managers'));

  test('are a reason to stop, with a remedy', () => {
    expect(output(at(1, 2, 3, 6, 7), [2, 3])).toMatchObject([
      {
        message: 'only 1 of the 3 remaining Swarm managers would answer, which is no majority',
        hint: expect.stringContaining('start the servers that are down'),
      },
    ]);
  });

  test('are not reported if a majority answers or if no manager is removed', () => {
    expect(output(at(1, 2, 3, 4, 5), [2, 3])).toEqual([]);
    expect(output(at(1, 2, 3, 6, 7), [2])).toEqual([]);
    expect(output(at(1, 2, 3, 4, 5, 6), [6])).toEqual([]);
  });
});
