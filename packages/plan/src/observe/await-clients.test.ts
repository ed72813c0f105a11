import { expect, test } from '@jest/globals';
import { type NodeStatus, parseIp, type VolumeFiles } from '@krillmanager/core';
import { awaitPublished, awaitServed } from './await-clients.ts';

const session = '6683bc19-26ec-41f4-9db4-d296686e8e08';
const nodes = ['10.0.0.1', '10.0.0.2'].map(parseIp);
const ignore = (): void => undefined;

/** A cluster whose state is a function of the time. */
function scene(
  tasksAt: (ms: number) => readonly string[],
  statusAt: (ms: number, ip: string) => Partial<NodeStatus> | null = () => null,
) {
  let nowMs = 0;
  const barrier = new Set(['barrier/awaited~old~1']);
  const written: string[] = [];
  const files = {
    list: async () => [...barrier].map((each) => each.slice('barrier/'.length)),
    read: async () => `<notification session_id="${session}" serial="${nowMs}">`,
    write: async (path: string) => void (barrier.add(path) && written.push(path)),
    remove: async (path: string) => void barrier.delete(path),
  } as unknown as VolumeFiles;
  const clock = {
    now: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
  };
  const agents = { status: async (ip: string) => statusAt(nowMs, ip) as NodeStatus | null };
  const krillData = { publishingTasks: async () => tasksAt(nowMs) } as never;
  return { ports: { files, krillData, clock, agents }, barrier, written };
}

test('the wait for publication includes the follow-up task of a change', async () => {
  const { ports } = scene((ms) => {
    if (ms < 1000) return ['0-sync_repo_ca'];
    return ms < 3000 ? ['900-update_rrdp_if_needed'] : [];
  });
  expect(await awaitPublished(ports, ignore)).toEqual({ session, serial: 3000 });
});

test('the wait for publication ends although new changes keep arriving', async () => {
  const { ports } = scene((ms) => [`${ms}-sync_repo_ca`]);
  expect(await awaitPublished(ports, ignore)).toEqual({ session, serial: 1500 });
});

test('a stuck task makes the wait time out', async () => {
  const { ports } = scene(() => ['0-sync_repo_ca']);
  await expect(awaitPublished(ports, ignore)).rejects.toMatchObject({ exitCode: 5 });
});

const wanted = { session, serial: 7 };
const served = { ...wanted, rsync: wanted, copies: [] };
const awaiting = { nodes, hint: '', progress: ignore };

test('asks krillsync to switch rsync, and waits until all nodes serve the version', async () => {
  const late = { ...served, rsync: { session, serial: 6 } };
  const { ports, barrier, written } = scene(
    () => [],
    (ms, ip) => (ms < 2000 && ip === nodes[1] ? late : served),
  );
  await awaitServed(wanted, ports, awaiting);
  expect(ports.clock.now()).toBe(2000);
  expect(written).toEqual([`barrier/awaited~${session}~7`]);
  expect([...barrier]).toEqual([]);
});

test.each([
  ['does not answer', null],
  ['cannot read the volume', { session, serial: 1 }],
])('a node that %s is not waited for', async (_, status) => {
  const { ports } = scene(
    () => [],
    (_ms, ip) => (ip === nodes[1] ? status : served),
  );
  await awaitServed(wanted, ports, awaiting);
  expect(ports.clock.now()).toBe(0);
});
