import { expect, test } from '@jest/globals';
import { fault, type Ip, messageOf, type NodeStatus, paths, rootOnly } from '@krillmanager/core';
import { settings } from '@krillmanager/core/testing/three-nodes';
import { localStore } from '@krillmanager/host';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import * as fc from 'fast-check';
import { compareBricks } from './compare-bricks.ts';

const third = settings.nodes[2] as Ip;
const path = 'krill/data/ca_objects/ca.json';

const lagging = ['behind', 'shut out', 'cut off', 'unknown'] as const;
type State = (typeof lagging)[number] | 'healthy' | 'corrupt';

/** Three bricks with one file. The third has the next of these states after each question about it. */
async function compare(
  states: readonly State[],
  { isAutomatic = true, comesBack = true, isStuck = false, isPaused = false, dryRun = false } = {},
) {
  const local = new FakeHostFiles();
  await localStore(local).save({ id: 'c', epoch: 1 }, settings);
  if (isPaused)
    await local.write(
      paths.pause,
      JSON.stringify({ version: 1, atMs: 0, untilMs: 1e6, login: 'a' }),
      rootOnly,
    );
  const brick = { questions: 0, state: 'healthy' as State, own: 0, right: 0, replacements: 0 };
  const advance = (): void => {
    const next = states[brick.questions++] ?? brick.state;
    if (next === 'healthy') brick.own = brick.right;
    else if (brick.state === 'healthy') brick.right += 1;
    brick.state = next;
  };
  const status = async (ip: Ip) => {
    if (ip === settings.nodes[0]) advance();
    const { state } = brick;
    const marks = state === 'behind' && ip !== third ? [third] : [];
    return {
      storage: state === 'cut off' && ip === third ? 'down' : 'ok',
      brick: { complete: true, aheadOf: state === 'unknown' ? null : marks },
      ...(state === 'shut out' && ip !== third && { shutOut: { kind: 'node', nodes: [third] } }),
      faults: isStuck ? [fault('copies-not-healing', '', '')] : [],
    } as unknown as NodeStatus;
  };
  const list = async (ip: Ip) => {
    if (ip === third) advance();
    return new Map([[path, `id ${ip === third ? brick.own : brick.right}`]]);
  };
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const machine = {
    local,
    agents: { status } as never,
    clock: { now: () => nowMs, sleep },
    bricks: { list, findDamaged: async () => [], refused: async () => [] },
  };
  const result = await compareBricks(
    {
      machine,
      log: () => undefined,
      runSteps: async (_lock, _settings, steps) => {
        brick.replacements += (await steps()).length;
        if (comesBack) brick.own = brick.right;
      },
    },
    { isAutomatic, dryRun },
  ).catch(messageOf);
  return {
    result,
    replacements: brick.replacements,
    events: (await local.list(paths.eventInbox)).length,
  };
}

test('a corrupt file is replaced, with an event', async () => {
  expect(await compare(['corrupt'])).toMatchObject({
    result: { repaired: [{ node: third, path }], differing: [] },
    replacements: 1,
    events: 1,
  });
});

test.each(lagging)('a brick that is %s is not repaired, nor called healthy', async (state) => {
  expect(await compare([state])).toEqual({
    result: expect.stringContaining(state),
    replacements: 0,
    events: 0,
  });
});

test('a file that does not come back is not reported as replaced', async () => {
  const { result } = await compare(['corrupt'], { comesBack: false });
  expect(result).toMatchObject({ repaired: [], differing: [{ path }] });
});

test.each<[State, object]>([
  ['behind', { isStuck: true }],
  ['corrupt', { isPaused: true }],
])('only the operator repairs a brick that is %s with %j', async (state, conditions) => {
  expect((await compare([state], conditions)).replacements).toBe(0);
  expect((await compare([state], { ...conditions, isAutomatic: false })).replacements).toBe(1);
});

test('whenever a sound brick falls behind and is healed, it is not repaired', async () => {
  const state = fc.oneof(fc.constant('healthy' as const), fc.constantFrom(...lagging));
  const holds = fc.property(fc.array(state, { minLength: 6, maxLength: 6 }), async (states) => {
    expect((await compare(states)).replacements).toBe(0);
  });
  await fc.assert(holds, { seed: 1, numRuns: 2000 });
});

test('a dry run lists the files of a brick that is behind', async () => {
  const { result } = await compare(['behind'], { isAutomatic: false, dryRun: true });
  expect(result).toMatchObject({ repaired: [], differing: [{ path, odd: third }] });
});
