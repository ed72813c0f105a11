import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster, type StatusJson } from '../harness/cluster.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-swarm-revert',
  net: '10.41.0',
  net6: 'fd41::',
});
const { lab } = cluster;
const raft = '/var/lib/docker/swarm/raft';
const timeoutMs = 4 * minuteMs;
const reverted: readonly LabHost[] = ['h2', 'h3'];

jest.setTimeout(15 * minuteMs);
beforeAll(async () => {
  await cluster.form(['h1', 'h2', 'h3']);
  await cluster.awaitWhole();
});
afterAll(() => lab.down());

const onReverted = (script: string) => Promise.all(reverted.map((host) => lab.sh(host, script)));
const stopDocker = 'systemctl reset-failed; systemctl stop docker.socket docker';
const changeSwarm = (host: LabHost, times: number) =>
  lab.sh(
    host,
    `for n in $(seq ${times}); do
      until docker node update --label-add test=$n "$(docker info -f '{{.Swarm.NodeID}}')" 2>/dev/null; do sleep 1; done
    done`,
  );
const awaitStatus = (host: LabHost, holds: (status: StatusJson) => boolean) =>
  eventually(() => cluster.status(host), holds, timeoutMs);
const has = (code: string) => (status: StatusJson) =>
  status.faults?.some((fault) => fault.code === code) === true;

/**
 * h2 and h3 lose entries of Raft that h1 has committed, and elect a leader without h1. After a revert
 * of whole disks, that depends on the order of the elections.
 */
async function leaveH1Behind(): Promise<void> {
  await onReverted(`rm -rf /root/raft; cp -a ${raft} /root/raft`);
  await changeSwarm('h1', 10);
  await Promise.all([lab.sh('h1', stopDocker), onReverted(stopDocker)]);
  await onReverted(`rm -r ${raft}; cp -a /root/raft ${raft}; systemctl start docker`);
  await changeSwarm('h2', 30);
  await lab.sh('h1', 'systemctl start docker');
}

test('a manager that a reverted majority has left behind is reported, and rejoins the Swarm', async () => {
  await leaveH1Behind();
  const { faults } = await awaitStatus('h2', has('swarm-not-replicated'));
  expect(faults?.filter(({ code }) => code === 'swarm-not-replicated')).toMatchObject([
    { node: cluster.ip('h1') },
  ]);
  await cluster.awaitHealthy('h2', timeoutMs);
  const events = await lab.sh('h1', 'krillmanager events');
  expect(events.match(/leaving the Swarm/g)).toHaveLength(1);
});

test('with its vote, Krill fails over from a reverted manager', async () => {
  await cluster.moveKrillOff('h1');
  const lost = await cluster.krillHost();
  expect(reverted).toContain(lost);
  await lab.kill(lost);
  await changeSwarm('h1', 1);
  await awaitStatus('h1', ({ krill: { node } }) => node !== null && node !== cluster.ip(lost));
  await lab.boot(lost);
  await cluster.awaitWhole();
});

test('if a second manager is lost before the repair, status says so and recover goes on', async () => {
  await lab.sh('h1', 'krillmanager pause');
  await leaveH1Behind();
  await awaitStatus('h2', has('swarm-not-replicated'));
  // The other one stays the leader, because h1 still answers its heartbeats.
  const isLeader = await lab.sh('h2', `docker node inspect -f '{{.ManagerStatus.Leader}}' self`);
  await lab.kill(isLeader.trim() === 'true' ? 'h3' : 'h2');
  const isReportedByH1 = ({ nodes: [h1] }: StatusJson) =>
    /accepts no change.*krillmanager recover/.test(h1?.problems.join() ?? '');
  await awaitStatus('h1', isReportedByH1);
  await lab.sh('h1', 'krillmanager resume; krillmanager recover --yes', { timeoutMs });
  expect((await cluster.awaitHealthy('h1', timeoutMs)).cluster.epoch).toBe(2);
});
