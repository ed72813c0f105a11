import { expect, test } from '@jest/globals';
import { hostName, type Ip, type NodeStatus, parseIp, paths } from '@krillmanager/core';
import { statusOf } from '@krillmanager/core/testing/three-nodes';
import { checkDrainSafety, findDrainBlocker } from './check-drain-safety.ts';
import type { DrainView } from './drain-view.ts';

type Changes = Readonly<Record<number, Partial<NodeStatus> | null>>;

interface Scene {
  readonly count?: number;
  /** By the node's number; null: its agent does not answer. */
  readonly changes?: Changes;
  readonly drained?: readonly number[];
  readonly copies?: number;
  readonly managers?: number;
  /** Numbers of nodes whose copy does not run. */
  readonly ended?: readonly number[];
  readonly healPending?: number;
}

const ipOf = (number: number): Ip => parseIp(`10.55.0.${number}`);

/** A cluster in which only the given is unusual. */
function viewOf(scene: Scene): DrainView {
  const { count = 3, changes = {}, drained = [], ended = [], healPending = 0 } = scene;
  const { copies = Math.min(count, 3), managers = count < 3 ? 1 : 3 } = scene;
  const numbers = Array.from({ length: count }, (_, at) => at + 1);
  const brickOn = (number: number) => ({ host: hostName(ipOf(number)), path: paths.brick });
  const bricks = numbers.slice(0, copies).map(brickOn);
  const isUp = (number: number): boolean => changes[number] !== null && !ended.includes(number);
  return {
    nodes: numbers.map(ipOf),
    drained: drained.map(ipOf),
    status: new Map(
      numbers.flatMap((number) => {
        const change = changes[number];
        const swarm = number <= managers ? 'manager' : 'worker';
        if (change === null) return [];
        return [[ipOf(number), statusOf(ipOf(number), { swarm, ...change })] as const];
      }),
    ),
    storage: {
      volume: { bricks },
      online: numbers.slice(0, copies).filter(isUp).map(brickOn),
      healPending,
    },
    managers,
  };
}

function check(node: number, scene: Scene = {}): readonly string[] {
  const { problems, losses } = checkDrainSafety(ipOf(node), viewOf(scene));
  return [...problems.map(({ message }) => message), ...losses.map((loss) => `loss: ${loss}`)];
}

const withKrill = { parts: [{ name: 'krill', id: 'k', running: true, healthy: true }] };
const notReady = { serving: { hash: 'h', healthy: false, ready: false } };

test.each<readonly [string, number, Scene]>([
  ['one of three', 1, {}],
  ['a node that is drained itself', 2, { drained: [2] }],
  ['one of five while another is drained, if both have no brick', 5, { count: 5, drained: [4] }],
  ['one without a brick while the bricks heal', 4, { count: 4, healPending: 7 }],
  ['a manager while a worker is silent', 1, { count: 5, copies: 5, changes: { 5: null } }],
  [
    'one of a stopped cluster',
    1,
    { changes: { 1: { ...notReady, stopped: true }, 2: notReady, 3: notReady } },
  ],
])('can safely drain %s', (_what, node, scene) => {
  expect(check(node, scene)).toEqual([]);
});

test.each<readonly [string, number, Scene, readonly string[]]>([
  ['while another is drained', 1, { drained: [2] }, ['10.55.0.2 is drained']],
  ['while another is silent', 1, { changes: { 3: null } }, ['10.55.0.3 does not answer']],
  ['while another brick does not run', 1, { ended: [2] }, ['the brick does not run on 10.55.0.2']],
  ['while bricks heal', 1, { healPending: 7 }, ['7 files of the volume are not on all bricks yet']],
  [
    'while Docker is away on another manager',
    1,
    { changes: { 2: { swarm: 'down' } } },
    ['Docker Swarm does not run on 10.55.0.2'],
  ],
  [
    'while another manager does not replicate',
    1,
    { changes: { 2: { faults: [{ code: 'swarm-not-replicated', what: '', todo: '' }] } } },
    ["10.55.0.2 does not replicate the Swarm's state"],
  ],
  [
    'if no other serves',
    1,
    { changes: { 2: notReady, 3: notReady } },
    ['no other server is ready to serve clients'],
  ],
  [
    'if Krill can run on no other',
    1,
    { changes: { 2: { copies: undefined }, 3: { copies: undefined } } } as unknown as Scene,
    ['no other server can run Krill'],
  ],
])('cannot safely drain a node %s', (_what, node, scene, problems) => {
  expect(check(node, scene)).toEqual(problems);
});

test.each<readonly [string, number, Scene, readonly string[]]>([
  ['the only server', 1, { count: 1 }, ['loss: clients get no answers']],
  ['the first of two', 1, { count: 2 }, ['loss: Krill does not run']],
  ['the second of two', 2, { count: 2 }, []],
  ['the only server, once the operator has drained it', 1, { count: 1, drained: [1] }, []],
  ['the only manager', 1, { managers: 1 }, ['loss: Krill cannot fail over to another server']],
  [
    'the first of two while the other brick is silent',
    1,
    { count: 2, changes: { 2: null } },
    ['10.55.0.2 does not answer', 'loss: Krill does not run'],
  ],
])('reports the unavoidable outage without %s', (_what, node, scene, losses) => {
  expect(check(node, scene)).toEqual(losses);
});

test('does not guess the state of the bricks', () => {
  const nodes = [1, 2, 3].map(ipOf);
  const status = new Map(nodes.map((ip) => [ip, statusOf(ip)]));
  const { problems } = checkDrainSafety(ipOf(1), {
    nodes,
    drained: [],
    status,
    storage: null,
    managers: 3,
  });
  expect(problems.map(({ message }) => message)).toEqual([
    'glusterd does not answer, so the state of the bricks is unknown',
  ]);
});

test.each<readonly [string, Changes, string | null]>([
  ['Krill still runs there', { 1: withKrill, 2: withKrill }, 'Krill still runs on 10.55.0.1'],
  ['Krill runs nowhere', {}, 'Krill is starting elsewhere'],
  ['another server is lost meanwhile', { 2: withKrill, 3: null }, '10.55.0.3 does not answer'],
  ['Krill has moved', { 2: withKrill }, null],
  ['the cluster is stopped', { 1: { stopped: true } }, null],
  ['it is off', { 1: null }, null],
])('whether a drained server may be switched off if %s', (_what, changes, expected) => {
  expect(findDrainBlocker(ipOf(1), viewOf({ changes, drained: [1] }))).toBe(expected);
});

test('a drained server is not off if only its agent is silent', () => {
  const seen = { ...viewOf({ changes: { 1: null }, drained: [1] }), storage: viewOf({}).storage };
  expect(findDrainBlocker(ipOf(1), seen)).toBe('the agent on 10.55.0.1 does not answer');
});

test('during a shut-out only that node can be drained, even with pending heals', () => {
  const shutOut = { kind: 'node', nodes: [ipOf(3)] } as const;
  const scene = { changes: { 1: { shutOut, ...withKrill } }, healPending: 40 };
  expect(check(3, scene)).toEqual([]);
  expect(findDrainBlocker(ipOf(3), viewOf({ ...scene, drained: [3] }))).toBeNull();
  expect(check(2, { ...scene, healPending: 0 })).toEqual([
    'the cluster relies on 10.55.0.2, because 10.55.0.3 is shut out',
  ]);
});
