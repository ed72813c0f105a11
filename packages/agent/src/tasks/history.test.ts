import { expect, test } from '@jest/globals';
import { first, nowMs, statusOf } from '../api/status-page/testing/example-cluster.ts';
import { addToHistory, keepHistory, recallHistory } from './history.ts';
import { tryTasks } from './testing/try-tasks.ts';

/** An agent that starts with this disk. */
async function start(disk: { text: string | null; writes?: number }) {
  const local = {
    read: async () => disk.text,
    write: async (_path: string, text: string) =>
      void Object.assign(disk, { text, writes: (disk.writes ?? 0) + 1 }),
  };
  const status = async (): Promise<void> => {
    const problems = [`behind for ${(agent.time.nowMs - nowMs) / 1000} s`];
    addToHistory(statusOf(first, { problems }), agent.ports);
  };
  const link = { seen: () => ({ majority: true, nodes: {} }) };
  const agent = tryTasks(keepHistory, { local, link, status });
  agent.time.nowMs = nowMs;
  await recallHistory(agent.ports).catch(() => undefined);
  return agent;
}

test('the history survives a restart of the agent, and the disk is written seldom', async () => {
  const disk = { text: null, writes: 0 };
  const agent = await start(disk);
  for (let second = 0; second < 300; second += 1) await agent.after(1000);
  expect(disk.writes).toBe(1);
  const { history } = (await start(disk)).shared;
  expect(history?.events).toMatchObject([{ text: 'behind for 1 s', toMs: null }]);
});

test.each(['{', '{}', 'null', '{"cluster":"c","events":[null]}'])(
  'a damaged history (%s) begins anew',
  async (text) => {
    expect((await start({ text })).shared.history).toBeNull();
  },
);
