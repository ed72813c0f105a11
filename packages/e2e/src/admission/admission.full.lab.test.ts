import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { hostName, minuteMs, parseIp, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-admission', net: '10.36.0', net6: 'fd36::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const { brick } = paths;
const generationFile = `${brick}/.glusterfs/krillmanager-generation.json`;
/** h4 has no brick. */
const others = ['h1', 'h2', 'h4'] as const;
const subject = cluster.ip('h3');

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  await cluster.form(['h1', 'h2', 'h3', 'h4']);
  await cluster.awaitWhole();
}, 20 * minuteMs);

afterAll(() => lab.down());

let asn = 4_200_000_000;
function addRoa(): Promise<string> {
  asn += 1;
  return lab.sh(
    'h1',
    `timeout 30 krillc roas update --ca benchmark-0 --add '10.0.0.0/24 => ${asn}'`,
  );
}
const awaitKrill = () => eventually(addRoa, () => true, 3 * minuteMs);

const awaitFault = (code: string) =>
  eventually(
    async () => (await cluster.status('h1')).faults ?? [],
    (faults) => faults.some((each) => each.code === code && each.nodes.join() === subject),
    2 * minuteMs,
  );

/** How many bricks this host's client reaches. */
const countBricks = async (host: LabHost): Promise<number> =>
  Number(
    await lab.sh(
      host,
      `cat ${paths.volume}/.meta/graphs/active/*-client-*/private | grep -c '^connected = 1'`,
    ),
  );

/** Clients try a brick every 3 s. */
async function expectSubjectUnused(hosts: readonly LabHost[]): Promise<void> {
  for (const endMs = Date.now() + 10_000; Date.now() < endMs;) {
    await addRoa();
    for (const host of hosts) expect([host, await countBricks(host)]).toEqual([host, 2]);
  }
  const lastCommand = `grep -rl ${asn} ${brick}/krill/data/cas/benchmark-0`;
  expect((await lab.tryExec('h3', ['sh', '-c', lastCommand])).code).toBe(1);
}

const awaitRunningBrick = () =>
  eventually(() => lab.sh('h3', 'pgrep -x glusterfsd'), Boolean, minuteMs);

const withoutGlusterd = (script: string) =>
  lab.sh(
    'h3',
    `set -e; systemctl stop glusterd; ${script}; systemctl reset-failed glusterd; systemctl start glusterd`,
  );

/** It closes each connection to GlusterFS's ports, and sends no TLS to those of the others. */
const rudeServer = `use IO::Socket::INET; use IO::Select;
  my $listeners = IO::Select->new(map { IO::Socket::INET->new(LocalPort => $_, Listen => 9, ReuseAddr => 1) or die } 24007, 49152 .. 49251);
  for (my $end = time + 15; time < $end; ) {
    close $_->accept for $listeners->can_read(1);
    for my $node (@ARGV) { for (24007, 49152 .. 49251) {
      my $socket = IO::Socket::INET->new(PeerAddr => $node, PeerPort => $_, Timeout => 1) or next;
      print $socket "no handshake\\n"; print "$node:$_ is open\\n";
    } }
  }`;

test('no change fails, whatever listens at the address of a dead node or connects from there', async () => {
  await lab.sh('h3', 'systemctl disable krillmanager-agent; sync');
  await lab.kill('h3');
  await lab.copyDisks('snapshot', ['h3']);
  await awaitKrill();
  await lab.wipe('h3');
  // Debian's glusterd runs on a new disk.
  await lab.boot('h3');
  for (let change = 0; change < 10; change += 1) await addRoa();
  const faults = await awaitFault('address-taken');
  expect(faults.map(({ code }) => code)).not.toContain('volume-no-quorum');

  await lab.sh('h3', 'systemctl stop glusterd');
  let openPorts: string | null = null;
  const server = lab
    .exec('h3', ['perl', '-e', rudeServer, ...others.map((host) => cluster.ip(host))])
    .catch(String)
    .then((output) => {
      openPorts = output;
    });
  while (openPorts === null) await addRoa();
  await server;
  expect(openPorts).toBe('');
});

test('the node returns without a command, although its agent is dead', async () => {
  await lab.kill('h3');
  await lab.copyDisks('revert', ['h3']);
  await lab.boot('h3');
  for (const host of others)
    await eventually(
      () => countBricks(host),
      (count) => count === 3,
      minuteMs,
    );
  await eventually(
    () => lab.sh('h3', `grep -rl ${asn} ${brick}/krill/data/cas/benchmark-0`),
    Boolean,
    2 * minuteMs,
  );
  await lab.sh('h3', 'systemctl enable --now krillmanager-agent');
  await cluster.awaitWhole();
});

test('a barred brick that knows nothing of its bar is not used, also after reboots', async () => {
  await lab.sh('h3', 'systemctl stop krillmanager-agent');
  await lab.cut('h3');
  await lab.kill('h4');
  // As `compare-copies --from` does.
  const generation = JSON.stringify({ number: 1, barredNodes: [subject] });
  for (const host of ['h1', 'h2'] as const)
    await lab.sh(host, `cat >${generationFile}; sync`, { stdin: generation });
  await lab.join('h3');
  await lab.boot('h4');
  // Only the rules from its boot protect this one.
  await lab.sh('h2', 'touch /root/no-agent');
  const dropIn = '/etc/systemd/system/krillmanager-agent.service.d/test.conf';
  await lab.sh('h2', `install -D -m 644 /dev/null ${dropIn}; cat >${dropIn}`, {
    stdin: '[Unit]\nConditionPathExists=!/root/no-agent\n',
  });
  await lab.reboot('h2');
  await eventually(() => lab.sh('h2', 'systemctl is-active glusterd'), Boolean, minuteMs);
  expect(await lab.sh('h2', 'nft list set inet krillmanager_barred nodes')).toContain(subject);
  await lab.sh('h2', 'rm /root/no-agent; systemctl start krillmanager-agent');

  await awaitKrill();
  for (const host of others) await eventually(() => countBricks(host), Boolean, minuteMs);
  await awaitRunningBrick();
  await expectSubjectUnused(others);
  await awaitFault('brick-barred');
});

test('init refuses to run beside the barred brick', async () => {
  await lab.sh('h3', 'systemctl start krillmanager-agent');
  await eventually(() => lab.sh('h3', `cat ${paths.bars}`), Boolean, minuteMs);
  // Until its agent answers, init takes the node for absent.
  await eventually(
    () => lab.tryExec('h1', ['krillmanager', '--dry-run', 'init']),
    ({ stderr }) => stderr.includes(`the brick on ${subject} is barred`),
    minuteMs,
  );
});

test('the bar ends with the brick, and init fills a new one', async () => {
  await withoutGlusterd(`mv ${brick} ${brick}.old`);
  await eventually(
    () => countBricks('h3'),
    (count) => count === 2,
    2 * minuteMs,
  );
  await lab.exec('h1', ['krillmanager', '--yes', 'init'], { timeoutMs: 5 * minuteMs });
  await cluster.awaitWhole();
  expect(JSON.parse(await lab.sh('h3', `cat ${generationFile}`)).number).toBe(1);
  expect(await countBricks('h4')).toBe(3);
});

test('a replaced disk stays offline, although it has marks against the others', async () => {
  const blame = (client: number) =>
    `setfattr -n trusted.afr.krillmanager-client-${client} -v 0x000000010000000000000001 ${brick}.old/krill/data/cas/benchmark-0`;
  await lab.sh('h3', `${blame(0)}; ${blame(1)}`);
  await withoutGlusterd(`mv ${brick} ${brick}.new; mv ${brick}.old ${brick}`);
  await awaitRunningBrick();
  await awaitKrill();
  await expectSubjectUnused(['h1', 'h3']);
  await lab.reboot('h3');
  await awaitRunningBrick();
  await awaitKrill();
  await expectSubjectUnused(['h1']);
  const faults = await awaitFault('brick-barred');
  expect(faults.find(({ code }) => code === 'brick-barred')?.what).toContain('an old one');

  await withoutGlusterd(`mv ${brick} ${brick}.old; mv ${brick}.new ${brick}`);
  await cluster.awaitWhole();
});

test('a reverted brick heals by itself, and keeps a copy of its keys', async () => {
  const readStamps = () => lab.sh('h3', `cat ${brick}/.glusterfs/krillmanager-stamps.json`);
  // A new brick gets its first stamps with the next serial. Without them, no revert shows.
  await awaitKrill();
  await eventually(readStamps, (stamps) => !stamps.includes('"own":0'), 2 * minuteMs);
  await lab.kill('h3');
  await lab.copyDisks('snapshot', ['h3']);
  await lab.boot('h3');
  await cluster.awaitWhole();
  const oldStamps = await readStamps();
  await awaitKrill();
  await eventually(readStamps, (stamps) => stamps !== oldStamps, 2 * minuteMs);
  await lab.kill('h3');
  await lab.copyDisks('revert', ['h3']);
  await lab.boot('h3');

  await cluster.awaitWhole();
  await lab.sh('h3', `grep -rl ${asn} ${brick}/krill/data/cas/benchmark-0`);
  await lab.sh('h3', `diff -r ${paths.keyStore}/* ${brick}/krill/data/keys`);
});

test('a node with a stranger at its address is removed, and stays closed until it has left the pool', async () => {
  await lab.kill('h3');
  await lab.wipe('h3');
  await lab.boot('h3');
  await awaitFault('address-taken');
  await awaitKrill();
  const isPeer = `grep -qx 'hostname.=${hostName(parseIp(subject))}' /var/lib/glusterd/peers/*`;
  const openings = lab.sh(
    'h2',
    `while ${isPeer}; do
       nft list set inet krillmanager_absent nodes | grep -qwF ${subject} || ! ${isPeer} || date
       sleep 0.2
     done`,
    { timeoutMs: 5 * minuteMs },
  );
  const slaves = `--slave-ips=${cluster.ip('h2')},${cluster.ip('h4')}`;
  await lab.exec('h1', ['krillmanager', slaves, '--yes', 'init'], { timeoutMs: 5 * minuteMs });
  expect(await openings).toBe('');
  for (const host of others) expect((await lab.tryExec(host, ['sh', '-c', isPeer])).code).toBe(1);
  for (let change = 0; change < 10; change += 1) await addRoa();
  expect(await lab.exec('h1', ['krillmanager', slaves, '--dry-run', 'init'])).toContain(
    'nothing to do',
  );
});
