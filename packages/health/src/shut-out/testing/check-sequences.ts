import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { degradedFaults } from '../decide/degraded-faults.ts';
import { type Shape, simulate, type Weather } from './simulate-nodes.ts';

/** The seconds for which changes may wait. A flapping node lets them pass half of the time. */
const maxWaits = { stalled: 25, starved: 30, flapping: 60 } as const;
const causeKinds = { stalled: 'disk', starved: 'unresponsive', flapping: 'flapping' } as const;
const maxStaleSeconds = 180;
const restartSeconds = 4;
/** The wait after one relapse, once no witness suspects the node any more. */
const recoverySeconds = 100;

interface Cluster extends Shape {
  readonly count: number;
  /** These nodes are off all the time. The cluster can still spare one more. */
  readonly down?: readonly number[];
}

const three = { bricks: 3, managers: 3 };
const withThreeBricks = [
  { ...three, count: 3 },
  { ...three, count: 4 },
  { ...three, count: 4, down: [3] },
  { ...three, count: 5, down: [4] },
  { bricks: 3, managers: 5, count: 7, down: [4, 6] },
];
const clusters: readonly Cluster[] = [
  { bricks: 1, managers: 1, count: 1 },
  { bricks: 2, managers: 1, count: 2 },
  ...withThreeBricks,
  ...withThreeBricks.map((cluster) => ({ ...cluster, hasArbiter: true })),
  { bricks: 5, managers: 5, count: 5, down: [4] },
];

const episode = fc.record({
  fault: fc.constantFrom('stalled' as const, 'starved' as const, 'flapping' as const),
  /** Before and after the incident. */
  seconds: fc.tuple(fc.integer({ min: 1, max: 70 }), fc.constantFrom(10, 35, 65, 185)),
  incident: fc.constantFrom('none', 'restart', 'own agent dies', 'undrain', 'pause', 'marks'),
  /** The node of a restart or of the marks. */
  at: fc.nat(2),
  healthySeconds: fc.integer({ min: 1, max: 70 }),
});
type Episode = typeof episode extends fc.Arbitrary<infer Value> ? Value : never;
type Simulation = Awaited<ReturnType<typeof simulate>> & Cluster;

async function passWithoutHarm(simulation: Simulation, node: number, weather: Weather) {
  const { nodes, pass, isAside, down = [] } = simulation;
  for (const part of await pass(1, { ...weather, down })) assert.equal(part, `node ${nodes[node]}`);
  for (const at of nodes.keys()) assert(at === node || !isAside(at), 'a healthy node steps aside');
}

/** The cluster needs this node, so it has to wait for it. */
async function runWithoutSpare(
  simulation: Simulation,
  node: number,
  { fault, seconds, at }: Episode,
) {
  const weather = { behind: [at], down: simulation.down ?? [] };
  // The reports of the marks have to arrive.
  await simulation.pass(3, weather);
  assert.deepEqual(
    await simulation.pass(seconds[0] + seconds[1], { ...weather, [fault]: [node] }),
    [],
  );
}

async function runEpisode(simulation: Simulation, node: number, given: Episode): Promise<void> {
  const {
    fault,
    seconds: [before, after],
    incident,
    at,
    healthySeconds,
  } = given;
  const { isRejected, isAside, decisions, undrain } = simulation;
  const count = { waiting: 0, stale: 0 };
  /** The fault is known, and shut out. From then on, no change may wait for it. */
  let isSettled = false;
  const hasOnlyData = simulation.hasArbiter === true && incident === 'marks' && node + at === 1;
  if (simulation.count < 3 || hasOnlyData) return runWithoutSpare(simulation, node, given);
  const kind = causeKinds[fault];
  const isKnown = () => decisions().filter(({ causes }) => causes[0]?.kind === kind).length >= 2;
  const run = async (seconds: number, more: Weather = {}): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      await passWithoutHarm(simulation, node, { [fault]: [node], ...more });
      assert(isRejected(node) || !isSettled, 'a degraded node is readmitted');
      isSettled ||= isRejected(node) && isKnown();
      // A pause allows both, and an agent that starts measures anew.
      count.waiting = isRejected(node) || more.isPaused || more.stopped ? 0 : count.waiting + 1;
      const isExcused = more.isPaused || more.stopped?.includes(node);
      count.stale = fault !== 'stalled' || isAside(node) || isExcused ? 0 : count.stale + 1;
      assert(count.waiting <= maxWaits[fault], 'changes wait too long');
      assert(count.stale <= maxStaleSeconds, 'clients get old content');
    }
  };
  const marks = incident === 'marks' ? { behind: [at] } : {};
  await run(before, marks);
  if (incident === 'restart') await run(restartSeconds, { stopped: [at] });
  if (incident === 'undrain') {
    undrain(node);
    [isSettled, count.waiting] = [false, 0];
  }
  if (incident === 'pause') await run(20, { isPaused: true });
  await run(after, incident === 'own agent dies' ? { stopped: [node] } : marks);
  for (let second = 0; second < healthySeconds; second++)
    await passWithoutHarm(simulation, node, {});
}

/** In any shape of cluster: a fault of a brick's node and its relapse, each with a restart of an agent or an operator's command. */
export const checkSequences = (runs: {
  readonly seed: number;
  readonly numRuns: number;
}): Promise<void> =>
  fc.assert(
    fc.property(
      fc.noBias(fc.constantFrom(...clusters)),
      fc.nat(2),
      episode,
      episode,
      async (cluster, brick, first, relapse) => {
        const simulation = { ...cluster, ...(await simulate(cluster.count, cluster)) };
        const node = brick % cluster.count;
        await simulation.pass(30, { down: cluster.down ?? [] });
        await runEpisode(simulation, node, first);
        await runEpisode(simulation, node, relapse);
        const faults = () => simulation.decisions().flatMap(degradedFaults);
        for (let second = 0; second < recoverySeconds && faults().length > 0; second++) {
          await passWithoutHarm(simulation, node, {});
        }
        assert.deepEqual(faults(), []);
      },
    ),
    {
      ...runs,
      endOnFailure: true,
      noDefaultPlugins: true,
      plugins: [fc.defaultReporter({ includeErrorInReport: true })],
    },
  );
