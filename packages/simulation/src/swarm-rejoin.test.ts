import { beforeEach, describe, expect, test } from '@jest/globals';
import { type SwarmRejoin, swarmRejoin } from '@krillmanager/agent/logic';
import {
  type Ip,
  type JoinMaterial,
  krillLabel,
  onVolume,
  parseIp,
  Secret,
  type Swarm,
} from '@krillmanager/core';
import { joinRequestPath } from '@krillmanager/peers/cluster-port/requests';
import { FakeCluster } from '@krillmanager/testkit/fakes/fake-cluster';
import { fakeVolumeFiles, VolumeTree } from './volume-tree.ts';

const nodes = ['10.55.0.1', '10.55.0.2', '10.55.0.3', '10.55.0.4'].map(parseIp);
const [h1, h2, , h4] = nodes as [Ip, Ip, Ip, Ip];
const access = { mode: 0o644, uid: 0, gid: 0 };
let cluster: FakeCluster;
let tree: VolumeTree;
let rejoin: SwarmRejoin;
let locked: boolean;

const swarmOf = (ip: Ip): Swarm => cluster.at(ip).swarm;
const nodeOf = async (ip: Ip) => (await swarmOf(h1).nodes()).filter((node) => node.address === ip);
const material = () => tree.json<JoinMaterial>(onVolume.joinMaterial);
const request = (ip: Ip) => joinRequestPath(ip);
const advance = (ip: Ip, nowMs = 0) => rejoin.advance(ip, h1, nodes, nowMs);

async function join(ip: Ip, token: Secret): Promise<void> {
  await swarmOf(ip).join([h1], token, ip);
  const { nodeId } = await swarmOf(ip).membership();
  tree.put(onVolume.member(ip), JSON.stringify({ ip, swarmNodeId: nodeId }), access);
}

/** Three managers and a worker. Krill may run on each of them. */
beforeEach(async () => {
  cluster = new FakeCluster(nodes);
  tree = new VolumeTree();
  locked = false;
  await swarmOf(h1).init(h1, '10.255.0.0/16');
  for (const ip of nodes.slice(1)) await join(ip, await swarmOf(h1).joinToken());
  for (const node of await swarmOf(h1).nodes()) {
    await swarmOf(h1).setLabel(node.id, krillLabel, 'ok');
    if (node.address !== h4) await swarmOf(h1).setRole(node.id, 'manager');
  }
  const lock = async () =>
    locked
      ? { held: false as const, holder: null }
      : { held: true as const, release: async () => {} };
  rejoin = swarmRejoin(
    {
      swarm: swarmOf(h1),
      volume: fakeVolumeFiles(() => tree),
      volumeLock: () => ({ tryLock: lock }),
    },
    () => undefined,
  );
});

async function lose(ip: Ip): Promise<void> {
  await swarmOf(ip).leave();
  tree.put(request(ip), '{}', access);
}

async function comeBack(ip: Ip): Promise<void> {
  await join(ip, new Secret(material()?.token ?? ''));
}

describe('a node that lost its Swarm membership', () => {
  test.each([
    ['a worker', h4, 'worker'],
    ['a manager', h2, 'manager'],
  ])('%s comes back to its old place', async (_what, ip, role) => {
    await lose(ip);
    await advance(ip);
    const { token } = material() ?? { token: '' };
    await comeBack(ip);
    await advance(ip);
    expect(await nodeOf(ip)).toMatchObject([{ ready: true, role, labels: { [krillLabel]: 'ok' } }]);
    expect(material()).toBeNull();
    expect(tree.files.has(request(ip))).toBe(false);
    expect((await swarmOf(h1).joinToken()).reveal()).not.toBe(token);
  });

  test.each([1, 2, 3, 4, 5])('is a manager again if change %i of that fails', async (nth) => {
    await lose(h2);
    await advance(h2);
    await comeBack(h2);
    let changes = 0;
    const real = swarmOf(h1);
    const failing =
      <Given extends unknown[]>(change: (...given: Given) => Promise<void>) =>
      (...given: Given) =>
        ++changes === nth ? Promise.reject(new Error('interrupted')) : change.apply(real, given);
    const swarm = {
      nodes: () => real.nodes(),
      setLabel: failing(real.setLabel),
      setRole: failing(real.setRole),
      removeNode: failing(real.removeNode),
    } as Swarm;
    const interrupted = swarmRejoin(
      {
        swarm,
        volume: fakeVolumeFiles(() => tree),
        volumeLock: () => ({ tryLock: async () => ({ held: true, release: async () => {} }) }),
      },
      () => undefined,
    );
    await expect(interrupted.advance(h2, h1, nodes, 0)).rejects.toThrow('interrupted');
    await advance(h2);
    expect(await nodeOf(h2)).toMatchObject([{ ready: true, role: 'manager' }]);
  });

  test('that does not use its token loses it, and may ask again', async () => {
    await lose(h4);
    await advance(h4, 0);
    await advance(h4, 60_000);
    expect(material()).not.toBeNull();
    await advance(h4, 60_001);
    expect(material()).toBeNull();
    expect(tree.files.has(request(h4))).toBe(false);
    tree.put(request(h4), '{}', access);
    await advance(h4, 70_000);
    await comeBack(h4);
    await advance(h4, 71_000);
    expect(await nodeOf(h4)).toHaveLength(1);
  });

  test('waits while a command changes the cluster', async () => {
    await lose(h4);
    locked = true;
    await advance(h4);
    expect(material()).toBeNull();
    expect(tree.files.has(request(h4))).toBe(true);
  });

  test('whose request was answered by another leader is settled by the next', async () => {
    await lose(h4);
    await advance(h4);
    await comeBack(h4);
    const next = swarmRejoin(
      {
        swarm: swarmOf(h2),
        volume: fakeVolumeFiles(() => tree),
        volumeLock: () => ({ tryLock: async () => ({ held: true, release: async () => {} }) }),
      },
      () => undefined,
    );
    await next.advance(h4, h2, nodes, 0);
    expect(material()).toBeNull();
    expect(await nodeOf(h4)).toHaveLength(1);
  });
});
