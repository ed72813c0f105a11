/**
 * All servers are lost: the time from three blank hosts and a bucket until all serve the repository.
 * It follows the manual: install, fetch the backup with rclone, and answer the wizard. The bucket is
 * a MinIO on this machine, behind a remote of type crypt. The hosts already run Docker and GlusterFS.
 *
 * Usage, as root after scripts/build: node bench/blank-servers.ts [--publishers N] [STEP…]
 *   --publishers  a repository with N publishers of nine objects each. Without it: 100 ROAs of own CAs
 *   prepare       forms a cluster, and keeps only its backup in the bucket
 *   measure       can be repeated
 *   clean         removes the bucket
 * Without a step, all run.
 */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { Cluster, wizardWithoutBgp } from '../packages/e2e/src/harness/cluster.ts';
import { withJoinSecret, writeJoinSecret } from '../packages/e2e/src/harness/join-secret.ts';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { RemoteServer } from '../packages/testkit/src/remote-server.ts';
import type { Terminal } from '../packages/testkit/src/terminal.ts';
import { eventually, waitUntil } from '../packages/testkit/src/until.ts';
import { compact, fill } from './publishers.d/fill.ts';
import { patient, repositoryOf } from './publishers.d/repository.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { publishers: { type: 'string', default: '0' } },
});
if (!/^\d+$/.test(options.publishers)) throw new Error('--publishers: wanted a number');
const publishers = Number(options.publishers);
const slaves: readonly LabHost[] = ['h2', 'h3'];
const hosts: readonly LabHost[] = ['h1', ...slaves];
const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-95',
  net: '10.95.0',
  net6: 'fd95::',
});
const { lab } = cluster;
const bucket = `/var/tmp/krillmanager-bucket-${publishers}`;
const roaCountFile = `${bucket}/roas`;
const store = new RemoteServer(cluster.outside, bucket, 's3');

async function configureRclone(host: LabHost): Promise<void> {
  const vault = '[vault]\\ntype = crypt\\nremote = store:backups\\npassword = %s\\n';
  const script = `mkdir -p /root/.config/rclone
    { cat; printf '${vault}' "$(rclone obscure bench)"; } >/root/.config/rclone/rclone.conf`;
  await lab.sh(host, script, { stdin: readFileSync(`${bucket}/rclone.conf`, 'utf8') });
}

/** The store listens on an address of the lab, so it ends with it. */
async function inBlankLab(work: () => Promise<void>): Promise<void> {
  await lab.down();
  try {
    await lab.up(hosts.length);
    await store.start();
    await work();
  } finally {
    await store.stop();
    await lab.down();
  }
}

async function install(host: LabHost): Promise<void> {
  await cluster.install(host);
  await lab.sh(host, `open-cluster-ports --peers=${hosts.map((each) => cluster.ip(each))}`);
  await configureRclone(host);
}

async function form(): Promise<void> {
  const krill = publishers > 0 ? { mode: 'repository' } : { mode: 'testbed', cas: 10, roas: 10 };
  const configuration = {
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { ...krill, bgp: false },
    tls: { mode: 'private' },
    backup: { remote: 'vault:', everyHours: 0 },
  };
  await Promise.all(hosts.map(install));
  for (const host of hosts) await lab.sh(host, writeJoinSecret);
  for (const host of slaves) await lab.sh(host, `krillmanager --slave=1 ${withJoinSecret} init`);
  await lab.sh('h1', 'mkdir -p /etc/krillmanager; cat >/etc/krillmanager/krillmanager.yaml', {
    stdin: JSON.stringify(configuration),
  });
  await cluster.init();
  if (publishers === 0) return;
  const repository = await repositoryOf(cluster, hosts);
  await fill(repository, publishers).finally(repository.close);
  await compact(lab);
}

/** The ROAs in the snapshot that a node serves. */
async function servedRoas(host: LabHost): Promise<number> {
  const script = `get() { curl -fsSk --connect-to ::127.0.0.1: "$1"; }
    get "$(get https://rrdp.lab/rrdp/notification.xml | grep -o 'https://[^"]*snapshot.xml')" |
      grep -o '\\.roa"' | wc -l`;
  return Number(await lab.sh(host, script, patient));
}

async function prepare(): Promise<void> {
  rmSync(bucket, { recursive: true, force: true });
  mkdirSync(bucket, { mode: 0o700 });
  await inBlankLab(async () => {
    await form();
    const count = await eventually(
      () => servedRoas('h1'),
      (roas) => roas >= (publishers || 100),
      patient.timeoutMs,
    );
    writeFileSync(roaCountFile, String(count));
    console.log(await lab.sh('h1', 'krillmanager backup', patient));
  });
}

/** For long waits. It ends at the wizard's first error. */
async function awaitText(wizard: Terminal, text: string): Promise<void> {
  const isShown = (): boolean => {
    if (wizard.written.includes('✗')) throw new Error(wizard.text);
    return wizard.written.includes(text);
  };
  await waitUntil(isShown, () => wizard.text, patient.timeoutMs);
}

/** Chooses the three hosts, and runs the command that the wizard shows for the slaves. */
async function answerServers(wizard: Terminal): Promise<void> {
  await wizard.shows('Servers:');
  wizard.press('down');
  await wizard.answer('this server and others');
  await wizard.answer('server 2', cluster.ip('h2'));
  await wizard.answer('server 3', cluster.ip('h3'));
  await wizard.answer('server 4');
  await wizard.shows('Press Enter');
  const [command = ''] = /echo .* init/.exec(wizard.written) ?? [];
  await Promise.all(slaves.map((host) => lab.sh(host, command)));
  wizard.press('enter');
}

async function answerBackup(wizard: Terminal): Promise<void> {
  await wizard.shows('Krill:');
  // The last choice, however many backups the host lists.
  wizard.press('up');
  await wizard.answer('from another backup');
  await wizard.answer('data directory:', '/root/backup.tgz');
  for (const question of ['Certificates', 'Who may', 'Go on with this plan?']) {
    await awaitText(wizard, question);
    wizard.press('enter');
  }
}

async function measure(): Promise<void> {
  const expectedRoas = Number(readFileSync(roaCountFile, 'utf8'));
  const beganMs = performance.now();
  const printTime = (what: string): void =>
    console.log(`  ${((performance.now() - beganMs) / 1000).toFixed(1).padStart(6)} s  ${what}`);
  await Promise.all(hosts.map(install));
  printTime('installed');
  const newest = `$(rclone lsf -R --files-only --include 'backup-*.tgz' vault: | sort | tail -1)`;
  await lab.sh('h1', `rclone copyto "vault:${newest}" /root/backup.tgz`, patient);
  printTime('the backup is fetched');
  const wizard = lab.terminal('h1', wizardWithoutBgp, 250);
  try {
    await answerServers(wizard);
    await answerBackup(wizard);
    printTime('the backup is tried, and the plan is accepted');
    await awaitText(wizard, 'The cluster is ready for the data');
    printTime('the cluster is formed');
    // The restore's last step has waited for RRDP and rsync on all nodes.
    await awaitText(wizard, 'Checking the ROAs');
    printTime('ALL NODES SERVE THE REPOSITORY');
    if ((await wizard.end()) !== 0) throw new Error(wizard.text);
    printTime('the audit has passed');
  } finally {
    wizard.kill();
  }
  const roas = await Promise.all(hosts.map(servedRoas));
  if (roas.some((count) => count !== expectedRoas))
    throw new Error(`the nodes serve ${roas.join(', ')} of ${expectedRoas} ROAs`);
  console.log(`  each node serves ${expectedRoas} ROAs`);
}

const steps: Readonly<Record<string, () => Promise<void>>> = {
  prepare,
  measure: () => inBlankLab(measure),
  clean: async () => rmSync(bucket, { recursive: true, force: true }),
};

for (const name of positionals.length > 0 ? positionals : Object.keys(steps)) {
  const step = steps[name];
  if (step === undefined) throw new Error(`${name} is none of ${Object.keys(steps).join(', ')}`);
  console.log(`${name} (load ${loadavg()[0]?.toFixed(1)})`);
  await step();
}
