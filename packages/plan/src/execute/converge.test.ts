import { describe, expect, test } from '@jest/globals';
import { factsOf, h1, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import { everything } from '../scopes/command-scope.ts';
import type { Observed } from '../state/observed.ts';
import type { Plan } from '../steps/step.ts';
import { desired, except, formed, krillService, untouched } from '../testing/observations.ts';
import { converge } from './converge.ts';

/** Returns one observation after the other; the last one repeats. */
async function run(seen: readonly Observed[], check = (): void => undefined) {
  const plans: Plan[] = [];
  const left = [...seen];
  const poll = async (): Promise<Observed> => (left.length > 1 ? left.shift() : left[0]) ?? formed;
  const converged = await converge({
    scope: everything,
    desired,
    observe: poll,
    check,
    run: async (plan) => void plans.push(plan),
  });
  return { ...converged, plans: plans.map(({ steps }) => steps.map(({ kind }) => kind)) };
}

const unreadable: Observed = { ...formed, mounted: false, contents: null };
const unnamed: Observed = { ...formed, named: [] };

describe('convergence', () => {
  test('runs nothing if nothing has to change', async () => {
    expect(await run([formed])).toMatchObject({ done: 0, left: { steps: [] }, plans: [] });
  });

  test('runs one plan, then nothing is left', async () => {
    const { done, left, plans } = await run([untouched, formed]);
    expect(left.steps).toEqual([]);
    expect(plans).toHaveLength(1);
    expect(done).toBe(plans[0]?.length);
  });

  test('returns the steps that are left, and does not run them', async () => {
    const { left, plans } = await run([unnamed]);
    expect(plans).toEqual([['names.assign']]);
    expect(left.steps).toMatchObject([{ kind: 'names.assign' }]);
  });

  test('runs steps that turn out to be needed after the first plan', async () => {
    const lost: Observed = { ...formed, agentEnabled: false };
    const { plans, left, done } = await run([unnamed, lost, formed]);
    expect(plans).toEqual([['names.assign'], ['agent.enable']]);
    expect({ done, left: left.steps }).toEqual({ done: 2, left: [] });
  });

  test('waits a few times if only waiting steps are left', async () => {
    const moving: Observed = { ...formed, services: [{ ...krillService, running: 0 }] };
    expect((await run([unnamed, moving, formed])).plans).toEqual([
      ['names.assign'],
      ['krill.await'],
    ]);
    const { plans, left } = await run([unnamed, moving]);
    expect(plans).toEqual([['names.assign'], ...Array(4).fill(['krill.await'])]);
    expect(left.steps).toMatchObject([{ kind: 'krill.await' }]);
  });

  test('runs a new step even if its plan repeats a waiting step', async () => {
    const moving: Observed = { ...formed, services: [{ ...krillService, running: 0 }] };
    const { plans, left } = await run([moving, { ...moving, named: [] }, formed]);
    expect(plans).toEqual([['krill.await'], ['names.assign', 'krill.await']]);
    expect(left.steps).toEqual([]);
  });

  test('waits for one thing after another', async () => {
    const moving: Observed = { ...formed, services: [{ ...krillService, running: 0 }] };
    const serving = { hash: 'old', healthy: true, ready: true };
    const booted = { ...formed, status: except(formed.status, h3, statusOf(h3, { serving })) };
    const { plans, left } = await run([unnamed, moving, booted, formed]);
    expect(plans).toEqual([['names.assign'], ['krill.await'], ['serving.await']]);
    expect(left.steps).toEqual([]);
  });

  test('waits once for a node that came back during the run', async () => {
    const serving = { hash: 'old', healthy: true, ready: true };
    const booted: Observed = {
      ...formed,
      status: except(formed.status, h3, statusOf(h3, { serving })),
    };
    const { plans, left } = await run([unnamed, booted, formed]);
    expect(plans).toEqual([['names.assign'], ['serving.await']]);
    expect(left.steps).toEqual([]);
  });

  test.each([
    ['Docker', { docker: null }],
    ['glusterd', { gluster: null }],
  ])('makes no plan if %s stops answering during the observation', async (daemon, change) => {
    const facts = except(formed.facts, h1, factsOf(h1, change));
    const half = { ...formed, facts, peers: [], volume: null };
    await expect(run([unnamed, half])).rejects.toMatchObject({
      message: `${daemon} does not answer on 10.55.0.1, so the remaining steps are unknown`,
      exitCode: 5,
    });
  });

  test('mounts a volume that it could not read, then plans again', async () => {
    expect((await run([unreadable, formed])).plans).toEqual([['volume.mount']]);
    const { plans, done, left } = await run([unreadable, unnamed, formed]);
    expect(plans).toEqual([['volume.mount'], ['names.assign']]);
    expect({ done, left: left.steps }).toEqual({ done: 2, left: [] });
  });

  test('fails if the volume is mounted but cannot be read', async () => {
    const { plans, left } = await run([unreadable]);
    expect(plans).toEqual([['volume.mount']]);
    expect(left.steps).toHaveLength(1);
  });

  test('runs nothing on servers that are not ready', async () => {
    const check = (): void => {
      throw new Error('not ready');
    };
    await expect(run([untouched], check)).rejects.toThrow('not ready');
  });
});
