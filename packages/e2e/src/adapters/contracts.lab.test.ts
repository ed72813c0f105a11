import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import {
  type Clock,
  hostName,
  type Ip,
  isAccepted,
  minuteMs,
  type PoolRecord,
  parseIp,
} from '@krillmanager/core';
import { dockerContainers, dockerSwarm } from '@krillmanager/docker';
import { assumeIdentity } from '@krillmanager/storage/glusterd/glusterd-options';
import type { RunGluster } from '@krillmanager/storage/pool/ask-gluster';
import { glusterPool } from '@krillmanager/storage/pool/gluster-pool';
import { idle } from '@krillmanager/testkit/contracts/container-specs';
import { containersContract } from '@krillmanager/testkit/contracts/containers-contract';
import { type ImageArchive, makeImageArchive } from '@krillmanager/testkit/contracts/image-archive';
import { storagePoolContract } from '@krillmanager/testkit/contracts/storage-pool-contract';
import { swarmContract } from '@krillmanager/testkit/contracts/swarm-contract';
import { Lab, type LabHost, type LabHostStatus } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';

const lab = new Lab({
  dir: '/var/tmp/krillmanager-lab-contract',
  net: '10.58.0',
  net6: 'fd58::',
});
const clock: Clock = {
  now: () => Date.now(),
  sleep: async (ms) => {
    await sleep(ms);
  },
};

jest.setTimeout(minuteMs);

let archive: ImageArchive;
let hosts: readonly LabHostStatus[];

beforeAll(async () => {
  archive = await makeImageArchive();
  await lab.down();
  await lab.up(3);
  hosts = (await lab.status()).hosts;
}, 5 * minuteMs);

afterAll(async () => {
  await lab.down();
  await archive.remove();
}, minuteMs);

const socketOf = ({ docker }: LabHostStatus) => ({ socketPath: docker ?? '' });

const glusterOn =
  (host: LabHost): RunGluster =>
  async (argv, { timeoutMs }) => {
    const { stdout, code } = await lab.tryExec(host, argv, { timeoutMs });
    return { stdout, exitCode: code ?? -1 };
  };

describe('containers of a real dockerd', () =>
  containersContract(async () => {
    const [host] = hosts;
    if (!host) throw new Error('the lab has no host');
    const containers = dockerContainers(socketOf(host));
    return { containers, clock, image: archive.image, archive: archive.path };
  }));

describe('a container of a real dockerd', () => {
  test('that somebody has stopped is started by applying the same', async () => {
    const [host] = hosts;
    if (!host) throw new Error('the lab has no host');
    const containers = dockerContainers(socketOf(host));
    await containers.apply(idle(archive.image));
    const [before] = await containers.list();
    await lab.exec(host.name, ['docker', 'stop', 'krillmanager-idle']);
    expect(await containers.list()).toMatchObject([{ running: false }]);
    await containers.apply(idle(archive.image));
    expect(await containers.list()).toMatchObject([{ id: before?.id, running: true }]);
    await containers.remove('idle');
  });
});

describe('a Swarm of real dockerds', () =>
  swarmContract(async () => {
    const nodes = hosts.map((host) => ({
      ip: parseIp(host.ip),
      swarm: dockerSwarm(socketOf(host)),
      containers: dockerContainers(socketOf(host)),
    }));
    for (const { containers } of nodes) await containers.loadImages(archive.path);
    return { nodes, clock, image: archive.image };
  }));

test(
  'a dockerd whose Swarm has failed once is active again when it is back',
  async () => {
    const [first, second] = hosts;
    if (!first || !second) throw new Error('the lab has no two hosts');
    const [leader, promoted] = [dockerSwarm(socketOf(first)), dockerSwarm(socketOf(second))];
    const awaitState = (expected: string) =>
      eventually(promoted.membership, ({ state }) => state === expected, minuteMs);
    await leader.init(parseIp(first.ip), '10.255.0.0/16');
    await promoted.join([parseIp(first.ip)], await leader.joinToken(), parseIp(second.ip));
    const { nodeId } = await awaitState('active');
    // Its manager cannot start while the port is taken.
    const listener =
      'my $port = IO::Socket::INET->new(LocalPort => 2377, Listen => 1, ReuseAddr => 1) or die; sleep';
    const unit = ['--unit=taken-port', 'perl', '-MIO::Socket::INET', '-e', listener];
    await lab.exec(second.name, ['systemd-run', ...unit]);
    await eventually(() => lab.sh(second.name, 'ss -Hltn sport = 2377'), Boolean, minuteMs);
    await lab.exec(first.name, ['docker', 'node', 'promote', `${nodeId}`]);
    await awaitState('error');
    await lab.sh(second.name, 'systemctl stop taken-port');
    await leader.setRole(`${nodeId}`, 'manager');
    // It may be an active worker for a moment, before its manager starts.
    await eventually(promoted.membership, ({ manager }) => manager, minuteMs);
    expect(await awaitState('active')).toMatchObject({ nodeId, manager: true });
    // A new manager stops answering if its leader leaves at the same time.
    await promoted.leave();
    await leader.leave();
  },
  3 * minuteMs,
);

describe('a pool of real glusterds', () =>
  storagePoolContract(async () => {
    const ips = hosts.map(({ ip }) => parseIp(ip));
    const names = ips.map((ip) => `${ip} ${hostName(ip)}\n`).join('');
    for (const { name } of hosts) await lab.sh(name, 'cat >> /etc/hosts', { stdin: names });
    const nodes = hosts.map(({ ip, name }) => ({
      ip: parseIp(ip),
      pool: glusterPool({ run: glusterOn(name) }),
    }));
    const hostAt = (ip: Ip): LabHost => {
      const host = hosts.find((each) => each.ip === ip);
      if (!host) throw new Error(`the lab has no host ${ip}`);
      return host.name;
    };
    const run = async (ip: Ip, runs: boolean) =>
      void (await lab.exec(hostAt(ip), ['systemctl', runs ? 'start' : 'stop', 'glusterd']));
    const brickPath = '/srv/krillmanager-contract';
    const endBrick = async (ip: Ip, { lost }: { readonly lost: boolean }) => {
      await lab.sh(hostAt(ip), 'kill -KILL $(pgrep --exact glusterfsd)');
      if (lost) await lab.sh(hostAt(ip), `rm -r ${brickPath}`);
    };
    const replaceMachine = async (ip: Ip, pool: PoolRecord) => {
      const host = hostAt(ip);
      const records = '/var/lib/glusterd';
      await lab.sh(
        host,
        `systemctl kill glusterd; systemctl stop glusterd
        rm -r ${brickPath} ${records}/peers/* ${records}/vols/* ${records}/glusterd.info`,
      );
      const write = async (path: string, text: string) =>
        void (await lab.sh(host, `cat > ${path}`, { stdin: text }));
      const directory = async () => void (await lab.exec(host, ['mkdir', brickPath]));
      const list = async (path: string) =>
        (await lab.sh(host, `ls ${path}`)).split('\n').filter((name) => name !== '');
      const accepted = () => isAccepted(glusterPool({ run: glusterOn(host) }), ip);
      const run = (argv: readonly string[]) => lab.tryExec(host, argv);
      await assumeIdentity(ip, pool, accepted, { write, directory, list }, run);
    };
    return { nodes, clock, run, brickPath, endBrick, replaceMachine };
  }));
