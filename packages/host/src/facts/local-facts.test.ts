import { once } from 'node:events';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { hostNames } from '../files/host-names.ts';
import {
  brickState,
  collectLocalFacts,
  diskFacts,
  hashedMachineId,
  ownAddresses,
} from './local-facts.ts';
import { allListeningPorts, countConnections, ipv4Routes, listeningPorts } from './net-tables.ts';

let dir: string;
beforeEach(() => {
  dir = temporaryDirectory();
});

test('ports: of IPv4 and IPv6, listening ones only, each once', () => {
  const tcp = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid
   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1
   1: 0100007F:0BB8 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 2
   2: 0100007F:01BB 0100007F:9C40 01 00000000:00000000 00:00000000 00000000     0        0 3
   3: 0200007F:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4
`;
  const tcp6 = `  sl  local_address                         remote_address                        st
   0: 00000000000000000000000000000000:0369 00000000000000000000000000000000:0000 0A 0:0 0:0 0 0 0 1
`;
  expect(listeningPorts(tcp)).toEqual([80, 3000]);
  expect(listeningPorts(tcp6)).toEqual([873]);
  expect(listeningPorts('')).toEqual([]);
});

async function listen() {
  const server = createServer();
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : 0);
    });
  });
  return { server, port };
}

test('routes: those to networks, each with its device', () => {
  const table = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
eth0\t000200C0\t00000000\t0001\t0\t0\t0\tC0FFFFFF\t0\t0\t0
`;
  expect(ipv4Routes(table)).toEqual([
    { network: '172.17.0.0/16', device: 'docker0' },
    { network: '192.0.2.0/26', device: 'eth0' },
  ]);
  expect(ipv4Routes('')).toEqual([]);
});

test('connections: those to a port are counted', async () => {
  const { server, port } = await listen();
  expect(await countConnections(port)).toBe(0);
  const client = connect(port, '127.0.0.1');
  await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  expect(await countConnections(port)).toBe(1);
  client.destroy();
  server.close();
});

test('ports: what this process listens on is seen', async () => {
  const { server, port } = await listen();
  expect(await allListeningPorts()).toContain(port);
  server.close();
});

test('machine ID: told apart by a hash, and none where there is none yet', async () => {
  const file = join(dir, 'machine-id');
  expect(await hashedMachineId(file)).toBeUndefined();
  await writeFile(file, 'uninitialized\n');
  expect(await hashedMachineId(file)).toBeUndefined();
  const hashes: (string | undefined)[] = [];
  for (const digit of ['a', 'b', 'a']) {
    await writeFile(file, `${digit.repeat(32)}\n`);
    hashes.push(await hashedMachineId(file));
  }
  expect(hashes[0]).toMatch(/^[0-9a-f]{64}$/);
  expect(hashes[1]).not.toBe(hashes[0]);
  expect(hashes[2]).toBe(hashes[0]);
});

test('addresses: neither loopback nor link-local', () => {
  expect(ownAddresses().filter((ip) => /^(127\.|169\.254\.|fe80:|::1$)/.test(ip))).toEqual([]);
});

describe('a brick is', () => {
  const cases: [state: string, names: string[]][] = [
    ['empty', []],
    ['empty', ['lost+found']],
    ['empty', ['.glusterfs']],
    ['empty', ['.glusterfs/00/00', '.glusterfs/a3', '.glusterfs/indices/dirty']],
    ['used', ['.glusterfs/00/00', '.glusterfs/a3/b9']],
    ['used', ['.glusterfs', 'krill']],
    ['foreign', ['photos']],
  ];
  test.each(cases)('%s when it holds %j', async (state, names) => {
    for (const name of names) await mkdir(join(dir, name), { recursive: true });
    expect(await brickState(dir)).toBe(state);
  });

  test('absent, or foreign when it is a file', async () => {
    expect(await brickState(join(dir, 'none'))).toBe('absent');
    await writeFile(join(dir, 'file'), '');
    expect(await brickState(join(dir, 'file'))).toBe('foreign');
  });

  test('broken when it cannot be read, and then the facts are told all the same', async () => {
    const brick = join(dir, 'brick');
    await symlink(brick, brick);
    const names = hostNames(join(dir, 'hosts'));
    await writeFile(join(dir, 'hosts'), '');
    const facts = await collectLocalFacts({ names, brick, state: dir });
    expect(facts).toMatchObject({ brick: 'broken', disks: [{ path: dir }] });
  });
});

test('disks: each once, with our directories on it', async () => {
  await writeFile(join(dir, 'file'), '');
  const below = [join(dir, 'a/b'), join(dir, 'file/c'), '/proc/self'];
  const disks = await diskFacts(below);
  expect(disks.map(({ path }) => path)).toEqual([join(dir, 'a/b'), '/proc/self']);
  expect(disks[0]?.totalBytes).toBeGreaterThan(disks[0]?.freeBytes ?? 0);
});

test('all facts together, before our directory exists', async () => {
  await writeFile(join(dir, 'hosts'), '10.0.0.7 km-10-0-0-7\n');
  const facts = await collectLocalFacts({
    names: hostNames(join(dir, 'hosts')),
    brick: join(dir, 'brick'),
    state: join(dir, 'not/yet/made'),
  });
  expect(facts).toMatchObject({ brick: 'absent', named: ['10.0.0.7'] });
  expect(facts.disks).toMatchObject([{ path: join(dir, 'not/yet/made') }]);
  expect(facts.memoryBytes).toBeGreaterThan(0);
  expect(Math.abs(facts.clockMs - Date.now())).toBeLessThan(5000);
});
