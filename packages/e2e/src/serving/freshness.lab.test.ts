import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { krillTlsName, minuteMs, sessionAndSerial } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-freshness', net: '10.52.0', net6: 'fd52::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const notification = '/rrdp/notification.xml';
/** It keeps the volume. */
let peer: LabHost;
let follower: LabHost;
let asn = 65_000;
/** Each version that the follower was seen to serve. */
const versions: ReturnType<typeof sessionAndSerial>[] = [];

jest.setTimeout(6 * minuteMs);

/** @returns the body, then the status and the ETag, which has the time of the file */
async function get(host: LabHost, name = 'rrdp.lab', path = notification): Promise<string> {
  const route = ['--noproxy', '*', '--resolve', `${name}:443:${cluster.ip(host)}`];
  const argv = ['-s', '--cacert', cluster.authority, '-w', '%{http_code} %header{etag}', ...route];
  const options = { env: process.env, timeoutMs: minuteMs };
  return (await runProgram('curl', [...argv, `https://${name}${path}`], options)).stdout;
}

const awaitSameAsPeer = () =>
  waitUntil(async () => {
    const answer = await get(follower);
    if (!answer.includes('<notification')) return false;
    versions.push(sessionAndSerial(answer));
    return answer === (await get(peer));
  }, "the follower serves its peer's notification");

async function expectFollowed(...krillc: readonly string[]): Promise<void> {
  const version = async () => JSON.stringify(sessionAndSerial(await get(peer)));
  // Krill may be failing over.
  await eventually(() => cluster.krillc(peer, 'list'), Boolean, 3 * minuteMs);
  const before = await version();
  await cluster.krillc(peer, ...krillc);
  await eventually(version, (now) => now !== before, 2 * minuteMs);
  await awaitSameAsPeer();
}

async function expectNewRoa(): Promise<void> {
  asn += 1;
  await expectFollowed('roas', 'update', '--ca=benchmark-0', `--add=10.0.0.0/24 => ${asn}`);
  const hasRoa = (vrps: readonly string[]) => vrps.join().includes(String(asn));
  await eventually(() => cluster.vrpsOn(follower), hasRoa, minuteMs);
}

const onPeers = (script: string) =>
  Promise.all(hosts.filter((host) => host !== follower).map((host) => lab.sh(host, script)));

/** The rules are on the peers, so they outlast the follower's reboot. */
async function blockVolume(): Promise<void> {
  // "gluster volume status" may list no port while the follower's glusterd reconnects.
  const ports = '24007, 49152-49251';
  const rules = ['sport', 'dport'].map(
    (end) => `add rule inet cut in ip saddr ${cluster.ip(follower)} tcp ${end} { ${ports} } drop`,
  );
  const chain = 'add chain inet cut in { type filter hook input priority -300; }';
  await onPeers(`nft 'add table inet cut; ${chain}; ${rules.join('; ')}'`);
}

const unblockVolume = () => onPeers('nft delete table inet cut');

/** Waits until `status` says this of the node. @returns all that it says of it */
function awaitStatus(host: LabHost, text: string): Promise<string> {
  const report = async () => {
    const node = (await cluster.status(peer)).nodes.find(({ ip }) => ip === cluster.ip(host));
    return [node?.problems, node?.notes].join();
  };
  return eventually(report, (output) => output.includes(text), 4 * minuteMs);
}

beforeAll(async () => {
  // By default, the few ROAs of one CA here are no reason for a hold.
  const { krill } = await cluster.form(hosts, `${smallTestbed.configuration}hold: { least: 1 }\n`);
  peer = cluster.hostOf(krill.node ?? '');
  follower = peer === 'h3' ? 'h2' : 'h3';
}, 20 * minuteMs);

afterEach(() => {
  const sessions = [...new Set(versions.map(({ session }) => session))];
  const ranks = versions.map(({ session, serial }) => sessions.indexOf(session) * 1e6 + serial);
  expect(ranks).toEqual(ranks.toSorted((a, b) => a - b));
});

afterAll(() => lab.down());

test('a client that is no node cannot read what followers ask for', async () => {
  for (const path of [notification, '/krillsync/health.json', '/krillsync/held.json']) {
    expect(await get(peer, krillTlsName, path)).toMatch(/403 $/);
  }
});

test('a node without the volume serves a new ROA, and status reports the volume', async () => {
  await blockVolume();
  await expectNewRoa();
  expect(await awaitStatus(follower, 'follows the peers')).toMatch(/volume.*without the volume/);
  await cluster.rsyncFollows(follower);
  const { vrps } = await cluster.validate(follower, 'rpki-client', 'rsync');
  expect(vrps).toEqual(await cluster.vrpsOn(peer));
});

test('it follows a new session', async () => {
  await expectFollowed('pubserver', 'server', 'session-reset');
  expect(versions.at(-1)?.session).not.toBe(versions[0]?.session);
});

test('it follows after a power cut', async () => {
  await lab.kill(follower);
  await lab.boot(follower);
  await expectNewRoa();
});

test('it serves no held update, and holds that itself when the volume is back', async () => {
  const before = await cluster.vrpsOn(peer);
  await cluster.krillc(peer, 'pubserver', 'publishers', 'remove', '--publisher=benchmark-1');
  await awaitStatus(peer, 'is held');
  expect(await cluster.vrpsOn(follower)).toEqual(before);
  await unblockVolume();
  expect(await awaitStatus(follower, 'is held')).not.toContain('follows the peers');
  await awaitSameAsPeer();
  expect(await cluster.vrpsOn(follower)).toEqual(before);
});

test('without the volume again, it holds nothing, and follows the acceptance', async () => {
  const before = await cluster.vrpsOn(peer);
  await blockVolume();
  const holders = () => lab.sh(peer, 'krillmanager accept --dry-run');
  await awaitStatus(follower, 'follows the peers');
  await eventually(holders, (text) => !text.includes(cluster.ip(follower)), minuteMs);
  await lab.sh(peer, 'krillmanager accept --yes');
  await awaitSameAsPeer();
  expect((await cluster.vrpsOn(follower)).length).toBeLessThan(before.length);
});

test('it returns to the volume by itself', async () => {
  await cluster.krillc(peer, 'delete', '--ca=benchmark-1');
  await unblockVolume();
  const health = () => lab.sh(follower, 'cat /var/lib/krillmanager/publish/state/health.json');
  await eventually(health, (text) => !text.includes('followsPeers'), 4 * minuteMs);
  await expectNewRoa();
});
