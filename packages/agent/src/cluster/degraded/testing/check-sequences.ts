import assert from 'node:assert/strict';
import { degradedFaults } from '@krillmanager/core';
import fc from 'fast-check';
import { simulate, type Weather } from './simulate-nodes.ts';

/** The seconds for which changes may wait. A flapping node lets them pass half of the time. */
const maxWaits = { stalled: 25, starved: 30, flapping: 60 } as const;
const causeKinds = { stalled: 'disk', starved: 'unresponsive', flapping: 'flapping' } as const;
const maxStaleSeconds = 180;
const restartSeconds = 4;
/** The wait after one relapse, once no witness suspects the node any more. */
const recoverySeconds = 100;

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
type Simulation = Awaited<ReturnType<typeof simulate>>;

async function passWithoutHarm(simulation: Simulation, node: number, weather: Weather) {
  const { nodes, pass, isAside } = simulation;
  for (const part of await pass(1, weather)) assert.equal(part, `node ${nodes[node]}`);
  for (const at of nodes.keys()) assert(at === node || !isAside(at), 'a healthy node steps aside');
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

/** A fault of one node and its relapse, each with a restart of an agent or an operator's command. */
export const checkSequences = (runs: {
  readonly seed: number;
  readonly numRuns: number;
}): Promise<void> =>
  fc.assert(
    fc.asyncProperty(fc.nat(2), episode, episode, async (node, first, relapse) => {
      const simulation = await simulate(3);
      await runEpisode(simulation, node, first);
      await runEpisode(simulation, node, relapse);
      const faults = () => simulation.decisions().flatMap(degradedFaults);
      for (let second = 0; second < recoverySeconds && faults().length > 0; second++) {
        await passWithoutHarm(simulation, node, {});
      }
      assert.deepEqual(faults(), []);
    }),
    { ...runs, endOnFailure: true, includeErrorInReport: true },
  );
