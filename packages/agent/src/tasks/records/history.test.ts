import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { first, nowMs, second, statusOf } from '../../api/status-page/testing/example-cluster.ts';
import { tryTasks } from '../testing/try-tasks.ts';
import { addToHistory, keepHistory, loadHistory } from './history.ts';

/** An agent that starts with this disk. */
async function start(disk: { text: string | null; writes?: number }, node = {}) {
  const local = {
    read: async () => disk.text,
    write: async (_path: string, text: string) =>
      void Object.assign(disk, { text, writes: (disk.writes ?? 0) + 1 }),
    remove: async () => void Object.assign(disk, { text: null }),
  };
  const status = async (): Promise<void> => {
    const problems = [`behind for ${(agent.time.nowMs - nowMs) / 1000} s`];
    addToHistory(statusOf(first, { problems, ...node }), agent.ports);
  };
  const link = { seen: () => ({ majority: true, nodes: {} }) };
  const agent = tryTasks(keepHistory, { local, link, status });
  agent.time.nowMs = nowMs;
  await loadHistory(agent.ports).catch(() => undefined);
  return agent;
}

test('the history survives a restart of the agent, and the disk is written seldom', async () => {
  const disk = { text: null, writes: 0 };
  const agent = await start(disk);
  for (let seconds = 0; seconds < 300; seconds += 1) await agent.after(1000);
  expect(disk.writes).toBe(1);
  const history = (await start(disk)).ports.state.history;
  expect(history?.events).toMatchObject([{ text: 'behind for 1 s', toMs: null }]);
});

test("a node's host name is kept while it is silent, also after a restart of the agent", async () => {
  const disk = { text: null };
  const agent = await start(disk);
  await agent.after(1000);
  const { peerReports } = agent.ports.state.peerTable;
  peerReports.nodes = [second, parseIp('10.0.0.9')];
  await peerReports.poll(async (ip) => ({ hostname: ip === second ? 'rpki-b' : 'removed' }), 1);
  await agent.after(60_000);
  const restarted = await start(disk);
  await restarted.after(1000);
  expect(restarted.ports.state.history?.hostnames).toEqual({ [second]: 'rpki-b' });
});

test('a history that was saved while the node left its cluster does not stay', async () => {
  const [disk, node] = [{ text: null }, {}];
  const agent = await start(disk, node);
  await agent.after(1000);
  expect(disk.text).not.toBeNull();
  Object.assign(node, { cluster: null });
  await agent.after(60_000, { localState: { cluster: null, settings: null } });
  expect(disk.text).toBeNull();
});

test('a member keeps its saved history while its address is missing', async () => {
  const [disk, node] = [{ text: null }, {}];
  const agent = await start(disk, node);
  await agent.after(1000);
  Object.assign(node, { ip: null });
  await agent.after(60_000, { addresses: [] });
  expect((await start(disk)).ports.state.history?.events).toMatchObject([
    { text: 'behind for 1 s' },
  ]);
});

test.each(['{', '{}', 'null', '{"cluster":"c","events":[null]}'])(
  'a damaged history (%s) begins anew',
  async (text) => {
    expect((await start({ text })).ports.state.history).toBeNull();
  },
);
