import { expect, test } from '@jest/globals';
import type { PeerReport, Unverified } from '@krillmanager/core';
import { type Ip, parseIp } from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { checkPeers } from './check-peers.ts';
import { reportedNames } from './peer-table.ts';
import { tryTasks } from './testing/try-tasks.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const view = {
  localState: { cluster: { id: 'old', epoch: 1 }, settings: { nodes } },
  addresses: [nodes[0]],
} as unknown as Pick<NodeView, 'localState' | 'addresses'>;
const version = (serial: number) => ({ session: 's', serial });
const report = (id: string, serial: number, epoch = 1): PeerReport => ({
  cluster: { id, epoch },
  serves: version(serial),
});

async function watched(reports: readonly (PeerReport | Unverified<PeerReport> | null)[]) {
  let nowMs = 0;
  const records: unknown[] = [];
  const watch = tryTasks(checkPeers, {
    local: { write: async (_path, text) => void records.push(JSON.parse(String(text))) },
    served: { rrdp: async () => version(5) },
    clock: { now: () => nowMs },
    peers: {
      report: async (ip: Ip) =>
        [{ floating: ['10.0.0.80'] }, ...reports][nodes.indexOf(ip)] ?? null,
    },
  });
  await watch.poll(view);
  nowMs = 30_000;
  await watch.poll(view);
  return Object.assign(watch, { records });
}

test.each([null, report('new', 9), { unverified: report('old', 9) }])(
  "Krill's supervisor is told each time what the nodes serve, without a node that answers %j",
  async (other) => {
    const { records } = await watched([other, report('old', 4)]);
    expect(records).toEqual(
      [0, 30_000].map((atMs) => ({
        atMs,
        nodes: [
          { ip: nodes[0], ...version(5) },
          { ip: nodes[2], ...version(4) },
        ],
      })),
    );
  },
);

test.each([
  ['a newer epoch of this cluster', report('old', 5, 2), true],
  ['a newer epoch of another cluster', report('new', 5, 2), false],
  ['the same epoch', report('old', 5), false],
])('a single node with %s shows whether this one is outdated', async (_what, other, isOutdated) => {
  expect((await watched([other, null])).ports.state.peerVerdict.isOutdated).toBe(isOutdated);
});

test.each<[string, readonly (PeerReport | null)[], RegExp | null, boolean]>([
  ['serve the same', [report('old', 5), report('old', 5)], null, false],
  ['are silent', [null, null], null, false],
  ['are of a release that says nothing', [{}, {}], null, false],
  ['are ahead', [report('old', 7), null], /has served serial 5 for 30 s .* serial 7/, false],
  [
    'are another cluster',
    [report('new', 7), report('new', 7)],
    /cluster old, .* cluster new/,
    true,
  ],
  ['are a later one', [report('old', 5, 2), report('old', 5, 2)], /epoch 1, .* epoch 2/, true],
  ['are partly another cluster', [report('new', 7), report('old', 5)], null, false],
  ['are several other clusters', [report('new', 7), report('newer', 7)], null, false],
])('when the others %s', async (_what, reports, problem, isForeign) => {
  const watch = await watched(reports);
  if (problem === null) expect(problemIn(watch)).toBeNull();
  else expect(problemIn(watch)).toMatch(problem);
  expect(watch.ports.state.peerVerdict.isForeign).toBe(isForeign);
});

test('the host names of the other nodes are noted', async () => {
  const { ports } = await watched([{ ...report('old', 5), hostname: 'rpki-b' }, report('old', 5)]);
  expect(reportedNames(ports.state.peerTable, 'hostname')).toEqual({ '10.0.0.2': 'rpki-b' });
});

test.each([
  ['another cluster', report('new', 7), /cluster old, .* cluster new/],
  ['a later serial', report('old', 7), /10.0.0.2 answers on port 9655, but is not authenticated/],
])(
  'plain answers with %s raise a fault, and change nothing',
  async (_what, unverified, problem) => {
    const watch = await watched([{ unverified }, { unverified }]);
    expect(problemIn(watch)).toMatch(problem);
    expect(watch.ports.state.peerVerdict).toMatchObject({ isForeign: false, lag: null });
  },
);

test('the names of the markers are noted, for the nodes that have one', async () => {
  const { ports } = await watched([report('old', 5), { ...report('old', 5), barrierName: 'c-1' }]);
  expect(reportedNames(ports.state.peerTable, 'barrierName')).toEqual({ '10.0.0.3': 'c-1' });
});

test.each([
  ['10.0.0.80', expect.stringContaining('10.0.0.3 also holds the floating address 10.0.0.80')],
  ['10.0.0.81', null],
])('a node with the floating address 10.0.0.80, whose peer has %s', async (address, problem) => {
  const watch = await watched([report('old', 5), { ...report('old', 5), floating: [address] }]);
  expect(problemIn(watch)).toEqual(problem);
});
