// All of it runs in a network namespace whose default route ends there. No packet can leave.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { waitUntil } from '@krillmanager/testkit/until';

jest.setTimeout(minuteMs);

const labModule = new URL('../../../testkit/src/lab.ts', import.meta.url).href;
const hosts = ['10.34.0.1', 'fd34::1'];
const anycast = ['10.33.0.80', 'fd33::80'];
const others = ['10.34.1.1', 'fd34:1::1'];

/** A link with the default route or a lab's routes. Only the datagrams of `send` are counted. */
const addLink = (name: string, ipv4: string, ipv6: string) => `
  ip link add ${name} type veth peer name end-${name}; ip link set ${name} up; ip link set end-${name} up
  ip address add ${ipv4}/24 dev ${name}; ip address add ${ipv6}/64 dev ${name} nodad
  nft 'add counter inet test ${name}; add rule inet test sent oifname ${name} udp dport 9 counter name ${name}'`;

let namespace: ChildProcess;
const groups: number[] = [];
const inNamespace = () => [`--net=/proc/${namespace.pid}/ns/net`];
const sh = (script: string): string =>
  execFileSync('nsenter', [...inNamespace(), 'bash', '-ec', script], { encoding: 'utf8' });

beforeEach(async () => {
  const child = spawn('unshare', ['--net', 'sh', '-c', 'echo && exec cat']);
  await once(child.stdout, 'data');
  namespace = child;
  sh(`ip link set lo up
    nft 'add table inet test; add chain inet test sent { type filter hook postrouting priority 0; }'
    ${addLink('uplink', '198.51.100.2', '2001:db8::2')}
    ip route add default via 198.51.100.1; ip -6 route add default via 2001:db8::1`);
});

afterEach(() => {
  for (const group of groups.splice(0)) process.kill(-group, 'SIGKILL');
  namespace.kill();
});

/** @returns how many of these addresses get a datagram through that link */
function send(addresses: readonly string[], link = 'uplink'): number {
  const counter = sh(`for ip in ${addresses.join(' ')}; do (echo >/dev/udp/$ip/9) 2>&- || true; done
    nft reset counter inet test ${link}`);
  return Number(/packets (\d+)/.exec(counter)?.[1]);
}

/** A program in a process group of its own, which makes a `Lab` and starts a child. */
async function startBenchmark(more = ''): Promise<ChildProcess> {
  const source = `import { spawn } from 'node:child_process';
    import { Lab } from '${labModule}';
    const lab = new Lab({ dir: '/var/tmp/krillmanager-lab-guard', net: '10.34.0', net6: 'fd34::' });
    ${more};
    spawn('sleep', ['600'], { stdio: 'ignore' }).on('spawn', () => console.log('started'));`;
  const argv = [...inNamespace(), process.execPath, '--input-type=module', '--eval', source];
  const child = spawn('nsenter', argv, { detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
  await once(child.stdout, 'data');
  groups.push(Number(child.pid));
  return child;
}

const endFirstBenchmark = () => process.kill(-Number(groups.shift()), 'SIGKILL');
const countGuards = () => sh('nft list tables').split('kmguard').length - 1;

test('nothing for a lab that is down takes the default route, and all else does', async () => {
  expect(send(hosts)).toBe(2);
  await startBenchmark();
  expect([send(hosts), send(others)]).toEqual([0, 2]);
  expect(() =>
    sh('timeout 5 bash -c ": </dev/tcp/10.34.0.1/443" 2>&1 | grep unreachable'),
  ).not.toThrow();
});

test('a lab is reached until it is down', async () => {
  await startBenchmark();
  sh(addLink('kmb0', '10.34.0.254', 'fd34::fe'));
  expect(send(hosts, 'kmb0')).toBe(2);
  sh('ip link delete kmb0');
  expect(send(hosts)).toBe(0);
});

test('further addresses are guarded, too', async () => {
  await startBenchmark(`lab.guard(...${JSON.stringify(anycast)}); new Lab(lab.place)`);
  expect([send(hosts), send(anycast), send(others)]).toEqual([0, 0, 2]);
});

test('the guard holds for the child of a crashed program, and ends with the last one', async () => {
  await startBenchmark();
  const crashed = await startBenchmark();
  crashed.kill('SIGKILL');
  await once(crashed, 'exit');
  endFirstBenchmark();
  await waitUntil(() => countGuards() === 1);
  expect(send(hosts)).toBe(0);
  endFirstBenchmark();
  await waitUntil(() => countGuards() === 0);
  expect(send(hosts)).toBe(2);
});
