import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { dayMs, hourMs, mebibyte, minuteMs, paths, rootOnly } from '@krillmanager/core';
import { readSupervisorActions } from '@krillmanager/machine/krill/supervisor-reports';
import { actionsOf } from '@krillmanager/supervisor/actions';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import * as fc from 'fast-check';
import { repairSwarmState } from '../tasks/swarm/swarm-state.ts';
import { tryTasks } from '../tasks/testing/try-tasks.ts';
import { type Automation, openAutomation } from './automation.ts';
import { eventCollector } from './collect-events.ts';

function newNode() {
  const local = new FakeHostFiles();
  const node = { nowMs: Date.parse('2026-12-01T12:00:00Z'), writes: 0, disk: async () => {} };
  const write = local.write.bind(local);
  local.write = async (path, ...rest) => {
    if (!path.startsWith(paths.run)) {
      node.writes += 1;
      await node.disk();
    }
    return write(path, ...rest);
  };
  const clock = { now: () => node.nowMs };
  const start = () =>
    openAutomation({ local, clock, isDiskStalled: () => false, log: () => undefined });
  let version = 0;
  const order = (ms: number | null) => ({
    version: ++version,
    atMs: node.nowMs,
    untilMs: ms && node.nowMs + ms,
    login: 'alice',
  });
  return { node, local, clock, start, order };
}

async function textsOf(actions: Automation, sinceMs = 0, afterId = 0): Promise<string[]> {
  const { events, hasMore } = await actions.read({ sinceMs, afterId });
  return [
    ...events.map(({ text }) => text),
    ...(hasMore ? await textsOf(actions, sinceMs, events.at(-1)?.id) : []),
  ];
}

test('a frozen disk delays no action, no pause and no reader, and takes one write', async () => {
  const { node, start, order } = newNode();
  const actions = await start();
  const thaw = Promise.withResolvers<void>();
  node.disk = () => thaw.promise;
  actions.record('shut-out', 'first');
  actions.record('step-aside', 'second');
  await actions.offerPause(order(hourMs));
  expect([actions.permits('shut-out'), actions.permits('krill-evict')]).toEqual([false, true]);
  expect([(await textsOf(actions)).length, node.writes]).toEqual([3, 1]);
  expect((await start()).permits('shut-out')).toBe(false);
  thaw.resolve();
  await actions.save();
  expect(await textsOf(await start())).toHaveLength(3);
});

test('events that a full disk has refused are saved later, and then nothing is written', async () => {
  const { node, start } = newNode();
  const actions = await start();
  node.disk = () => Promise.reject(new Error('no space'));
  actions.record('shut-out', 'first');
  await expect(actions.save()).rejects.toThrow('no space');
  node.disk = async () => {};
  await actions.save();
  node.writes = 0;
  await actions.save();
  expect([await textsOf(await start()), node.writes]).toEqual([['first'], 0]);
});

test('damaged files and a clock that goes back hide no later event', async () => {
  const { node, local, start } = newNode();
  await local.write(`${paths.events}/${node.nowMs}.jsonl`, '{"id":', rootOnly);
  await local.write(`${paths.local}/actions.json`, '[', rootOnly);
  for (const text of ['first', 'second\n']) {
    const actions = await start();
    actions.record('hold', text);
    await actions.save();
    node.nowMs -= dayMs;
  }
  expect(await textsOf(await start())).toEqual(['first', 'second ']);
});

test('90 days are kept, and a flood stays within 8 MiB', async () => {
  const { node, local, start } = newNode();
  const actions = await start();
  for (let age = 120; age > 0; age--) {
    actions.record('hold', String(age));
    await actions.save();
    node.nowMs += dayMs;
  }
  await actions.removeExpired();
  expect((await textsOf(actions))[0]).toBe('90');
  expect(await textsOf(actions, node.nowMs - 3 * dayMs)).toEqual(['3', '2', '1']);
  const problemSince = async (sinceMs: number) =>
    (await actions.read({ sinceMs, afterId: 0 })).problem;
  expect(await problemSince(0)).toBeUndefined();
  for (let count = 1; count <= 6000; count++) {
    actions.record('hold', `${count} ${'€'.repeat(600)}`);
    if (count % 100 === 0) await actions.save();
  }
  expect([...local.files.values()].reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(
    8 * mebibyte,
  );
  const counts = (await textsOf(actions)).map((text) => Number.parseInt(text, 10));
  expect([counts[0], counts.at(-1)]).toEqual([6001 - counts.length, 6000]);
  expect(await problemSince(0)).toContain('begins at 2027-03-31T12:00');
  expect(await problemSince(node.nowMs + minuteMs)).toBeUndefined();
});

test("each of the supervisor's actions is counted once, and it cannot record the agent's", async () => {
  const { local, clock, start } = newNode();
  const krillPaths = krillPathsBelow(temporaryDirectory());
  mkdirSync(dirname(krillPaths.actions), { recursive: true });
  const supervisor = actionsOf({ paths: krillPaths, log: () => undefined });
  for (const text of ['first', 'second']) {
    supervisor.record('krill-kill', text);
    supervisor.record('swarm-reset', 'not its own');
    const actions = await start();
    const collect = eventCollector({
      local,
      clock,
      actions,
      warn: () => undefined,
      krill: { readSupervisorActions: () => readSupervisorActions(dirname(krillPaths.actions)) },
    });
    await Promise.all([collect(), collect()]);
    await actions.save();
    expect(actions.metrics()[0]?.samples.filter(([, count]) => count)).toEqual([
      [{ action: 'krill-kill' }, 1],
    ]);
  }
  expect(await textsOf(await start())).toEqual(['first', 'second']);
});

test("with restarts, boots and pauses, Raft's state is deleted just when pause and budget allow", async () => {
  const manager = { manager: true, volume: true, seenMs: 0, skewMs: 0 };
  const view = { containers: null, localState: { settings: { nodes: ['a', 'b', 'c'] } } };
  const step = fc.tuple(
    fc.constantFrom('wait', 'restart', 'boot', 'pause', 'resume'),
    fc.integer({ min: 1, max: 25 }),
  );
  const holds = fc.property(fc.array(step, { minLength: 15, maxLength: 25 }), async (steps) => {
    const { node, local, clock, start, order } = newNode();
    const deletedAtMs: number[] = [];
    const startAgent = async () => {
      const actions = await start();
      const { poll } = tryTasks(repairSwarmState, {
        actions,
        clock,
        docker: {
          raftState: {
            hasCrashed: async () => true,
            restart: async () => void deletedAtMs.push(node.nowMs),
          },
        },
        link: { seen: () => ({ majority: true, nodes: { b: manager, c: manager } }) },
      });
      await poll(view);
      return { actions, poll };
    };
    let agent = await startAgent();
    let pause = order(null);
    const restart = async () => {
      agent = await startAgent();
    };
    const give = (ms: number | null) => {
      pause = order(ms);
      return agent.actions.offerPause(pause);
    };
    const effects = {
      wait: () => undefined,
      restart,
      boot: () => local.remove(paths.run).then(restart),
      pause: () => give(30 * minuteMs),
      resume: () => give(null),
    };
    for (const [effect, minutes] of steps) {
      await effects[effect]();
      node.nowMs += minutes * minuteMs;
      const isPaused = node.nowMs < (pause.untilMs ?? 0);
      const isSpent = node.nowMs - (deletedAtMs.at(-3) ?? 0) < hourMs;
      const faults = agent.actions.faults();
      expect(agent.actions.permits('swarm-reset', { isDue: false })).toBe(!isPaused && !isSpent);
      expect(agent.actions.faults()).toEqual(faults);
      await agent.poll(view);
      await agent.actions.save();
      expect(deletedAtMs.includes(node.nowMs)).toBe(!isPaused && !isSpent);
      if (!isPaused) expect(agent.actions.faults()).toHaveLength(Number(isSpent));
    }
  });
  await fc.assert(holds, { seed: 1, numRuns: 200 });
});
