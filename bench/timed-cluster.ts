/** A cluster of three nodes in a lab of its own, and the seconds that its work takes. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs, onVolume, paths } from '../packages/core/src/index.ts';
import { NodeFetcher } from '../packages/e2e/src/clients/node-fetcher.ts';
import { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import { Cluster, type StatusJson } from '../packages/e2e/src/harness/cluster.ts';
import { withJoinSecret } from '../packages/e2e/src/harness/join-secret.ts';
import {
  objectsOf,
  putRegistry,
  type RegistrySize,
} from '../packages/e2e/src/scale/put-registry.ts';
import { fetched } from '../packages/e2e/src/web/fetched.ts';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { eventually } from '../packages/testkit/src/until.ts';
import { percentile, secondsOf } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

export interface Case extends RegistrySize {
  readonly roundTripMs: number;
}

const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const patient = { timeoutMs: 30 * minuteMs };
/** Krill makes a test bed of this size within a minute. A larger one is put in its place. */
const maxMade = 500;
export const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-95',
  net: '10.95.0',
  net6: 'fd95::',
});
export const { lab } = cluster;

/** Krill leaves a second between two serials for each 2 MB of the snapshot. */
const pauseMs = (size: Case): number => 3000 + 1.5 * objectsOf(size);

export async function form(size: Case, nodes = hosts): Promise<void> {
  const isLarge = objectsOf(size) > maxMade;
  const { cas, roas } = isLarge ? { cas: 1, roas: 1 } : size;
  const configuration = {
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { mode: 'testbed', cas, roas },
    tls: { mode: 'private' },
  };
  await cluster.prepare(nodes, JSON.stringify(configuration));
  await cluster.initWith(nodes.slice(1));
  if (isLarge) await putRegistry(lab, size);
  await cluster.awaitHealthy('h1', patient.timeoutMs);
  await cluster.trust('h1');
  // A round trip passes the links of two hosts.
  for (const host of nodes) await lab.delay(host, size.roundTripMs / 2);
}

export async function medianOfRoas(size: Case): Promise<number> {
  const [ips, ca] = [hosts.map((host) => cluster.ip(host)), readFileSync(cluster.authority)];
  const publisher = new Publisher({ ips, ca, token: await cluster.adminToken() });
  const asked = { ips, fetcher: new NodeFetcher(ips, ca), publisher, timeoutMs: 5 * minuteMs };
  const times: number[] = [];
  for (const isThere of [true, false, true, false, true]) {
    await Promise.all([sleep(pauseMs(size)), script('await-rest', size)]);
    times.push((await timeOfRoa(asked, isThere)).servedMs / 1000);
  }
  await publisher.withdraw();
  publisher.close();
  asked.fetcher.close();
  return percentile(times, 50);
}

export async function timeOfBackup(): Promise<number> {
  let beganMs = 0;
  const backUp = () => {
    beganMs = performance.now();
    return lab.exec('h1', ['krillmanager', 'backup', '--yes', '/root/backup.tar.gz'], patient);
  };
  // The cluster's first daily backup may be under way.
  await eventually(backUp, Boolean, patient.timeoutMs);
  return (performance.now() - beganMs) / 1000;
}

/** @returns the numbers that a script of distance.d prints on h1 */
export async function script(name: string, size: Case, before: readonly string[] = []) {
  const text = readFileSync(new URL(`distance.d/${name}.sh`, import.meta.url), 'utf8');
  const variables = ['env', `BRICK=${paths.brick}`, `PAUSE=${pauseMs(size) / 4000}`];
  const output = await lab.exec('h1', [...variables, ...before, 'bash', '-euc', text], patient);
  return output.trim().split(' ').map(Number);
}

/** As the agent runs it once a day. */
export async function timeOfComparison(): Promise<number> {
  const stdin = JSON.stringify({ input: { daily: true } });
  return secondsOf(async () => {
    const answer = await lab.sh('h1', 'krillmanager job compare-bricks', { ...patient, stdin });
    if (!('output' in JSON.parse(answer))) throw new Error(answer);
  });
}

/** Of the archive of `timeOfBackup`. @returns the seconds of its checks, of its copy, and of the rest */
export async function timesOfRestore(): Promise<readonly number[]> {
  const stamped = `echo $EPOCHREALTIME began
    krillmanager restore /root/backup.tar.gz --yes --json | while read -r line; do echo "$EPOCHREALTIME \${line:0:200}"; done
    echo $EPOCHREALTIME ended`;
  const log = await lab.exec('h1', ['bash', '-eo', 'pipefail', '-c', stamped], patient);
  const marks = [/began/, /started.*"data\.stage"/, /started.*"data\.replace"/, /ended$/];
  const times = marks.map((mark) =>
    Number.parseFloat(log.split('\n').find((line) => mark.test(line)) ?? ''),
  );
  return times.slice(1).map((time, at) => time - Number(times[at]));
}

export const awaitWhole = (): Promise<StatusJson> =>
  eventually(
    () => cluster.status('h1'),
    ({ ok, copiesWhole }) => ok && copiesWhole,
    patient.timeoutMs,
  );

const krillsHost = async (): Promise<LabHost> =>
  cluster.hostOf((await awaitWhole()).krill.node ?? '');

export async function moveKrillToLeader(): Promise<void> {
  await krillsHost();
  const managers = await lab.sh('h1', `docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'`);
  await cluster.moveKrillOff(...(managers.match(/^h\d\b(?! Leader)/gm) as LabHost[]));
  // The agents need some heartbeats to correct the labels.
  await sleep(10_000);
}

/** From a power cut of Krill's host until Krill answers through another node. */
export async function timeOfFailover(): Promise<number> {
  const dead = await krillsHost();
  const ip = cluster.ip(dead === 'h1' ? 'h2' : 'h1');
  const asked = { ip, authority: cluster.authority, curl: ['--max-time', '3'] };
  const over = new AbortController();
  // A request may hang at the dead host, so the next one does not wait for it.
  const ask = async (): Promise<void> => {
    const answer = await fetched('https://krill.lab/health', asked).catch(() => null);
    if (answer?.status === 200) over.abort();
  };
  await lab.kill(dead);
  const seconds = await secondsOf(async () => {
    const asking = setInterval(ask, 500);
    await once(over.signal, 'abort', { signal: AbortSignal.timeout(patient.timeoutMs) });
    clearInterval(asking);
  });
  await lab.boot(dead);
  await krillsHost();
  return seconds;
}

/**
 * Replaces a server that does not run Krill.
 * @param writes how often a file is replaced between the loss and the replacement, as Krill does it
 * @param whileAway what else happens in that time
 * @returns the seconds of `init`, from its start until all bricks are complete, and of a tar pipe
 */
export async function timeOfReplacement(
  writes = 0,
  whileAway?: (dead: LabHost) => Promise<void>,
): Promise<readonly number[]> {
  const dead = (await cluster.status('h1')).krill.node === cluster.ip('h2') ? 'h3' : 'h2';
  await lab.kill(dead);
  const write = `import os
os.chdir('${paths.volume}/${onVolume.krillData}')
for number in range(${writes}):
    with open(f'.tmp/.tmp{number}', 'w') as file: file.write('{}')
    os.rename(file.name, 'written')
os.remove('written')`;
  if (writes > 0) await lab.exec('h1', ['python3', '-c', write], patient);
  await whileAway?.(dead);
  await lab.wipe(dead);
  await lab.boot(dead);
  await cluster.prepareSlave(dead);
  await lab.sh(dead, `open-cluster-ports --peers=${hosts.map((host) => cluster.ip(host))}`);
  const init = await secondsOf(() =>
    lab.sh('h1', `krillmanager --yes ${withJoinSecret} init`, patient),
  );
  const heal = await secondsOf(awaitWhole);
  // It fails unless the bricks are equal.
  await lab.exec('h1', ['krillmanager', 'compare-copies', '--dry-run'], patient);
  return [init, init + heal, await timeOfTarPipe()];
}

/** The floor for filling a brick. */
export async function timeOfTarPipe(): Promise<number> {
  const pipe = `mkdir /root/piped && tar -C ${paths.brick} -c krill | tar -C /root/piped -x && sync -f /root`;
  const seconds = await secondsOf(() => lab.sh('h1', pipe, patient));
  await lab.sh('h1', 'rm -r /root/piped', patient);
  return seconds;
}

/** New keys make the first two agents back up at once. That also packs the history. */
export async function awaitAgentsJobs(): Promise<void> {
  const rests = `ls ${paths.backups}/backup-*.tgz && ! pgrep -f 'krillmanager jo[b] (audit|backup)'`;
  for (const host of ['h1', 'h2'] as const)
    await eventually(
      () => lab.tryExec(host, ['sh', '-c', rests]),
      ({ code }) => code === 0,
      patient.timeoutMs,
    );
}
