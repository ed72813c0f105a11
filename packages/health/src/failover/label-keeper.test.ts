import { expect, test } from '@jest/globals';
import { type Ip, onVolume, parseIp, type ServiceState, type SwarmNode } from '@krillmanager/core';
import type { SeenNode } from './fitness.ts';
import { labelKeeper } from './label-keeper.ts';

const ips = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp);

/** A Swarm with labels only. Null: the node has no label. */
class Swarm {
  readonly labels = new Map<string, string>();
  /** The node that runs Krill, and the leader. */
  krillOn: number | null = null;
  desired = 1;
  leader: number | null = null;
  notReady: number | null = null;
  asked = 0;
  /** A change by another process between the read and the write. */
  beforeChange = (): void => undefined;

  constructor(labels: readonly (string | null)[]) {
    for (const [at, ip] of ips.entries()) {
      const label = labels[at];
      if (label != null) this.labels.set(`n-${ip}`, label);
    }
  }

  async nodes(): Promise<readonly SwarmNode[]> {
    this.asked += 1;
    return ips.map((ip, at) => ({
      id: `n-${ip}`,
      address: ip,
      hostname: '',
      role: 'manager',
      ready: at !== this.notReady,
      availability: 'active',
      labels: this.labels.has(`n-${ip}`) ? { krill: this.labels.get(`n-${ip}`) ?? '' } : {},
      leader: at === this.leader,
    }));
  }

  async services(): Promise<readonly ServiceState[]> {
    const nodeId = this.krillOn === null ? null : `n-${ips[this.krillOn]}`;
    const running = nodeId === null ? 0 : 1;
    return [
      { name: 'krill', specHash: null, desired: this.desired, running, nodeId, lastError: null },
    ];
  }

  async changeLabel(id: string, label: string, from: string, to: string): Promise<boolean> {
    this.beforeChange();
    if (label !== 'krill' || this.labels.get(id) !== from) return false;
    this.labels.set(id, to);
    return true;
  }
}

const volume = {
  read: async (path: string) => {
    const ip = ips.find((candidate) => path === onVolume.member(candidate));
    return ip === undefined ? null : JSON.stringify({ ip, swarmNodeId: `n-${ip}` });
  },
};

const seen = (without: readonly Ip[]): readonly SeenNode[] =>
  ips.map((ip) => ({ ip, seen: true, majority: true, skewMs: 0, volume: !without.includes(ip) }));

type Labels = readonly (string | null)[];
test.each<[string, Labels, readonly number[], Labels]>([
  ['nothing to do', ['ok', 'ok', 'ok'], [], ['ok', 'ok', 'ok']],
  ['taken', ['ok', 'ok', 'ok'], [1], ['ok', 'lost-volume', 'ok']],
  ['given back', ['ok', 'lost-quorum', 'ok'], [], ['ok', 'ok', 'ok']],
  ['not given to who never had it', ['ok', null, 'ok'], [], ['ok', null, 'ok']],
  ['not taken from all', ['ok', 'ok', 'ok'], [0, 1, 2], ['ok', 'ok', 'ok']],
  ['not taken from the last', ['lost-quorum', 'ok', null], [0, 1, 2], ['lost-quorum', 'ok', null]],
])('the label: %s', async (_what, before, lost, after) => {
  const swarm = new Swarm(before);
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  const nodes = seen(lost.map((at) => ips[at] as Ip));
  for (let second = 0; second <= 40; second += 2) await keeper(nodes, second * 1000);
  expect(ips.map((ip) => swarm.labels.get(`n-${ip}`) ?? null)).toEqual(after);
  expect(swarm.asked).toBeLessThan(8);
});

test.each([
  ['neither the Swarm nor the agents hear', 0, 12_000, 'lost-quorum'],
  ['restarts its agent just then', 0, 3000, 'ok'],
  ['only lacks its agent', null, 12_000, 'ok'],
  ['has not found the new leader yet', 0, 0, 'ok'],
])('a new leader, and a node that %s', async (_, notReady, silentMs, label) => {
  const swarm = new Swarm(['ok', 'ok', 'ok']);
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  const nodes = seen([]).map((node, at) =>
    at > 0 ? node : { ...node, seen: silentMs === 0, silentMs },
  );
  await keeper(nodes, 0);
  swarm.notReady = notReady;
  await keeper(nodes, 500);
  expect(swarm.labels.get(`n-${ips[0]}`)).toBe(label);
});

test('a new leader keeps its label while Krill may be starting there', async () => {
  const swarm = Object.assign(new Swarm(['ok', 'ok', 'ok']), {
    leader: 1,
    krillOn: 0 as number | null,
  });
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  await keeper(seen([]), 0);
  swarm.krillOn = null;
  await keeper(seen([]), 6000);
  expect(swarm.labels.get(`n-${ips[1]}`)).toBe('ok');
});

test('a label that init removes during the look is not set again', async () => {
  const swarm = new Swarm(['ok', 'lost-volume', 'ok']);
  swarm.beforeChange = () => swarm.labels.delete(`n-${ips[1]}`);
  const output: string[] = [];
  const keeper = labelKeeper({ swarm, volume }, (line) => output.push(line));
  for (let second = 0; second <= 40; second += 2) await keeper(seen([]), second * 1000);
  expect(ips.map((ip) => swarm.labels.get(`n-${ip}`) ?? null)).toEqual(['ok', null, 'ok']);
  expect(output).toEqual([]);
});

test.each<[string, number | null | 'stopped', readonly number[], Labels]>([
  ['Krill is elsewhere', 1, [], ['leads', 'ok', 'ok']],
  ['Krill is on it', 0, [], ['ok', 'ok', 'ok']],
  ['Krill is nowhere', null, [], ['ok', 'ok', 'ok']],
  ['Krill is stopped', 'stopped', [], ['leads', 'ok', 'ok']],
  ['only one other can run Krill', 1, [2], ['ok', 'ok', 'lost-volume']],
  ['it could not run Krill anyway', 1, [0], ['lost-volume', 'ok', 'ok']],
])('the leader of the Swarm does not get the label: %s', async (_what, krillOn, lost, after) => {
  const swarm = new Swarm(['ok', 'ok', 'ok']);
  swarm.leader = 0;
  swarm.krillOn = krillOn === 'stopped' ? null : krillOn;
  swarm.desired = krillOn === 'stopped' ? 0 : 1;
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  const nodes = seen(lost.map((at) => ips[at] as Ip));
  for (let second = 0; second <= 60; second += 2) await keeper(nodes, second * 1000);
  expect(ips.map((ip) => swarm.labels.get(`n-${ip}`) ?? null)).toEqual(after);
});

test('the leader of the Swarm gets the label if Krill runs nowhere for 20 s, and so does the previous leader', async () => {
  const swarm = new Swarm(['ok', 'ok', 'ok']);
  swarm.leader = 0;
  swarm.krillOn = 1;
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  const labels = async (fromS: number, toS: number) => {
    for (let at = fromS; at <= toS; at += 2) await keeper(seen([]), at * 1000);
    return ips.map((ip) => swarm.labels.get(`n-${ip}`) ?? null);
  };
  expect(await labels(0, 30)).toEqual(['leads', 'ok', 'ok']);
  swarm.krillOn = null;
  expect(await labels(32, 40)).toEqual(['leads', 'ok', 'ok']);
  expect(await labels(42, 80)).toEqual(['ok', 'ok', 'ok']);
  swarm.krillOn = 2;
  expect(await labels(82, 100)).toEqual(['leads', 'ok', 'ok']);
  swarm.leader = 1;
  expect(await labels(102, 130)).toEqual(['ok', 'leads', 'ok']);
});

test('both ends of a failing link lose the label at once, and the leader gets it', async () => {
  const swarm = Object.assign(new Swarm(['leads', 'ok', 'ok']), { leader: 0, krillOn: 1 });
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  const labels = () => ips.map((ip) => swarm.labels.get(`n-${ip}`));
  await keeper(seen([]), 0);
  const cut = seen([]).map((node, at) => ({ ...node, isDegraded: at > 0 }));
  await keeper(cut, 6000);
  expect(labels()).toEqual(['ok', 'degraded', 'degraded']);
  swarm.krillOn = 0;
  await keeper(seen([]), 7000);
  expect(labels()).toEqual(['ok', 'ok', 'ok']);
});

test("Krill's node loses its label last, and again if Swarm has left Krill there", async () => {
  const swarm = Object.assign(new Swarm(['ok', 'ok', 'ok']), { krillOn: 0 });
  const output: string[] = [];
  const keeper = labelKeeper({ swarm, volume }, (line) => output.push(line));
  const cut = seen([]).map((node, at) => ({ ...node, isDegraded: at !== 1 }));
  for (const nowMs of [0, 10_000]) await keeper(cut, nowMs);
  expect(output).toEqual([2, 0, 0].map((at) => `Krill may not run on ${ips[at]}: degraded`));
});

/** @returns a function that lets time pass with these nodes' images damaged, and gives the labels */
function withDamage(swarm: Swarm) {
  const keeper = labelKeeper({ swarm, volume }, () => undefined);
  let nowMs = 0;
  return async (seconds: number, damaged: readonly number[], lost: readonly number[] = []) => {
    const nodes = seen(lost.map((at) => ips[at] as Ip)).map((node, at) =>
      damaged.includes(at) ? { ...node, krillImageDamaged: true as const } : node,
    );
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 1000)
      await keeper(nodes, nowMs);
    return ips.map((ip) => swarm.labels.get(`n-${ip}`));
  };
}

test('a spare node with a damaged image is no failover target, and the leader is one', async () => {
  const swarm = Object.assign(new Swarm(['leads', 'ok', 'ok']), { leader: 0, krillOn: 1 });
  const labelsAfter = withDamage(swarm);
  await labelsAfter(7, []);
  expect(await labelsAfter(1, [2])).toEqual(['ok', 'ok', 'image-damaged']);
  expect(await labelsAfter(40, [2], [0])).toEqual(['lost-volume', 'ok', 'ok']);
  expect(await labelsAfter(20, [2])).toEqual(['ok', 'ok', 'image-damaged']);
  expect(await labelsAfter(20, [])).toEqual(['leads', 'ok', 'ok']);
});

test('a new leader keeps a failover away from a damaged image', async () => {
  const swarm = Object.assign(new Swarm(['ok', 'ok', 'image-damaged']), { leader: 0, notReady: 1 });
  expect((await withDamage(swarm)(30, [2]))[2]).toBe('image-damaged');
});

test.each<[string, Partial<Swarm>, readonly number[], string | null]>([
  ['Krill runs there', { krillOn: 2 }, [2], 'ok'],
  ['Krill may be starting there', { krillOn: null }, [2], 'ok'],
  ['both spare nodes have one', {}, [0, 2], 'ok'],
  ['all nodes have one', {}, [0, 1, 2], 'ok'],
  ['the other spare node is down', { notReady: 0 }, [2], 'ok'],
  ['the other spare node is drained', {}, [2], null],
])('a node with a damaged image keeps its label if %s', async (_what, state, damaged, first) => {
  const swarm = Object.assign(new Swarm([first, 'ok', 'ok']), { krillOn: 1 }, state);
  expect(await withDamage(swarm)(60, damaged)).toEqual([first ?? undefined, 'ok', 'ok']);
});
