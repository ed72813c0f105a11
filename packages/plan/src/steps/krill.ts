/**
 * The steps that prepare, start and stop Krill. It runs as a Swarm service with one replica, and has
 * its data on the shared volume (`files`).
 *
 * Terms:
 * - Initialisation: Krill's first start, which creates its keys and CAs.
 * - Permit: a file that allows one initialisation. So missing data never leads to new keys unasked.
 * - Sentinel: a file with the cluster's id, which shows Krill's container that it has the right volume.
 * - Watch: it follows Krill's start. Its `poll` returns whether Krill is up. Each change of its
 *   `startupProgress` text restarts the timeout of `until`.
 * - TLS CA: the cluster's private one. NGINX verifies Krill's certificate by it.
 *
 * Invariant: the sentinel exists only while Krill's directories are completely prepared. It is written
 * last, and removed first.
 */

import {
  accessOf,
  addRevoked,
  type ClusterRecord,
  type ClusterSettings,
  certificateDays,
  contentHash,
  exitCodes,
  krillTlsName,
  krillUid,
  onVolume,
  type Ports,
  type ServiceState,
  type SingletonSpec,
  timeoutsMs,
  UserError,
  until,
} from '@krillmanager/core';
import { isKrillCertified, readKrillState } from '../observe/read-volume-contents.ts';
import type { Desired } from '../state/desired.ts';
import { type CertificatePorts, ensureTlsCa, writeKrillSettings } from './cluster.ts';
import type { Handlers, StepContext } from './handler.ts';
import { KrillDoesNotStart, watchKrill } from './krill-watch.ts';

export type KrillStep = Readonly<
  | { kind: 'krill.prepare'; cluster: ClusterRecord }
  | { kind: 'krill.startOver'; destructive: true }
  | { kind: 'krill.token' }
  | { kind: 'krill.endLogins' }
  | { kind: 'krill.users'; change: string }
  | { kind: 'krill.revokePasswords'; names: readonly string[] }
  | { kind: 'krill.certify' }
  | { kind: 'krill.permit' }
  | { kind: 'service.apply'; spec: SingletonSpec; isRestart?: true }
  | { kind: 'service.remove'; name: string }
  | { kind: 'krill.await'; mode: ClusterSettings['krill']['mode'] }
>;

export const krillOnly = { mode: 0o600, uid: krillUid, gid: krillUid } as const;

export const krillHandlers: Handlers<KrillStep> = {
  'krill.prepare': {
    describe: () => "prepare Krill's directories, admin token and TLS certificate on the volume",
    apply: async ({ cluster }, { ports, desired }) => {
      await makeDirectories(ports);
      if ((await ports.files.read(onVolume.krillToken)) === null) await writeToken(ports, desired);
      // Without a certificate, Krill would generate a self-signed one, which NGINX could not verify.
      if (!(await isKrillCertified(ports))) await issueKrillCertificate(ports);
      // Write the settings again, because the data may have been restored from another cluster.
      await writeKrillSettings(desired.settings, ports.files);
      await ports.files.write(onVolume.krillSentinel, JSON.stringify(cluster), krillOnly);
    },
  },
  'krill.startOver': {
    describe: () =>
      "restart Krill's interrupted initialisation from scratch: its keys, CAs and trust anchor are moved aside on the volume",
    ask: () => ({ title: "Starting Krill's initialisation over", word: 'start over' }),
    apply: async (_step, { ports }) => {
      const { files } = ports;
      await moveDataAside(ports);
      await files.remove(onVolume.trustAnchor);
      await files.remove(onVolume.krillPermit);
      await files.remove(onVolume.krillState);
    },
  },
  'krill.token': {
    describe: () => "replace Krill's admin token",
    apply: async (_step, { ports, desired }) => {
      const formerToken = (await ports.files.read(onVolume.krillToken))?.trim();
      if (formerToken) await addRevoked(ports.files, [contentHash(formerToken)]);
      await writeToken(ports, desired);
    },
  },
  'krill.endLogins': {
    describe: () => 'end all login sessions in Krill: users have to log in again',
    apply: (_step, { ports }) => ports.files.remove(onVolume.krillLogins),
  },
  'krill.users': {
    describe: ({ change }) => change,
    apply: async (_step, { ports, desired: { users } }) =>
      users && ports.files.write(onVolume.krillUsers, users.text.reveal(), krillOnly),
  },
  'krill.revokePasswords': {
    describe: ({ names }) =>
      `revoke the configured password of ${names.join(', ')}, so that no older file brings it back`,
    apply: (_step, { ports, desired: { passwords } }) =>
      addRevoked(
        ports.files,
        [...(passwords?.applied.keys() ?? [])].filter((each) => !passwords?.wanted.has(each)),
      ),
  },
  'krill.certify': {
    describe: () => 'replace the TLS certificate between NGINX and Krill',
    apply: (_step, { ports }) => issueKrillCertificate(ports),
  },
  'krill.permit': {
    describe: () => 'allow Krill to create new keys at its first start',
    apply: async (_step, { ports: { files, randomToken } }) => {
      const permit = JSON.stringify({ id: randomToken().reveal() });
      await files.write(onVolume.krillPermit, permit, krillOnly);
    },
  },
  'service.apply': {
    describe: ({ isRestart }) => (isRestart ? 'restart Krill' : 'start Krill'),
    apply: ({ spec }, { ports: { swarm } }) => swarm.applyService(spec),
  },
  'service.remove': {
    describe: () => 'stop Krill',
    apply: ({ name }, { ports: { swarm } }) => swarm.removeService(name),
  },
  'krill.await': {
    describe: () => 'wait until Krill answers',
    apply: async (_step, context) => {
      await awaitInitialised(context);
      context.progress('initialised');
      await awaitRunning(context).catch(rethrowTimeoutAsFailedStart);
      // Krill works with the new settings, so the fallback to the former ones is no longer needed.
      await context.ports.files.remove(onVolume.krillFormer);
    },
  },
};

function awaitInitialised({ ports, desired, progress }: StepContext): Promise<void> {
  const watch = watchKrill(ports, desired.nodes);
  const isInitialised = async (): Promise<boolean> => {
    if ((await readKrillState(ports)) === 'initialised') return true;
    progress(watch.startupProgress() ?? (await krillService(ports))?.lastError ?? undefined);
    // This throws if Krill is refused or keeps crashing.
    await watch.poll();
    return false;
  };
  return until(isInitialised, {
    clock: ports.clock,
    progress: watch.startupProgress,
    timeoutMs: timeoutsMs.krillInitialised,
    what: 'Krill to be initialised',
    hint: 'see "docker service ps krillmanager-krill --no-trunc" and "docker service logs krillmanager-krill". If the locks on the volume are late there, the servers are overloaded: give them more CPU, and run this command again',
  });
}

function awaitRunning({ ports, desired, progress }: StepContext): Promise<void> {
  const watch = watchKrill(ports, desired.nodes);
  const isRunning = async (): Promise<boolean> => {
    const isKrillUp = await watch.poll();
    progress(watch.startupProgress());
    return isKrillUp && (await krillService(ports))?.running === 1;
  };
  return until(isRunning, {
    clock: ports.clock,
    progress: watch.startupProgress,
    timeoutMs: timeoutsMs.krillRunning,
    what: 'Krill to run and to answer',
    hint: 'see "docker service ps krillmanager-krill --no-trunc"',
  });
}

/** On `KrillDoesNotStart`, the command rolls back to Krill's former settings or data. */
function rethrowTimeoutAsFailedStart(error: unknown): never {
  const isTimeout = error instanceof UserError && error.exitCode === exitCodes.notConverged;
  if (!isTimeout) throw error;
  throw new KrillDoesNotStart(error.message, {
    hint: String(error.hint),
    exitCode: exitCodes.notConverged,
  });
}

/** What `krill.prepare` makes. A Krill that never ran has nothing else. */
const preparedEntries: readonly string[] = ['repo', 'ssl', '.locks'];

/**
 * Renames Krill's data directory to data-TIMESTAMP. If Krill never ran, it removes the directory.
 * @returns the new path, or null if there was no data
 */
export async function moveDataAside({ files, clock }: Ports): Promise<string | null> {
  // Without the sentinel, Krill's directories count as not prepared. So the next plan makes them
  // again, also after a crash.
  await files.remove(onVolume.krillSentinel);
  if ((await files.list(onVolume.krillData)).every((name) => preparedEntries.includes(name))) {
    await files.remove(onVolume.krillData);
    return null;
  }
  const name = `data-${new Date(clock.now()).toISOString().replace(/[-:]|\.\d+/g, '')}`;
  await files.rename(onVolume.krillData, name);
  return `${onVolume.krill}/${name}`;
}

/** All data that was moved aside and is still on the volume. */
export const listFormerData = async ({ files }: Pick<Ports, 'files'>) =>
  (await files.list(onVolume.krill))
    .filter((name) => /^data-\d/.test(name))
    .map((name) => `${onVolume.krill}/${name}`);

async function makeDirectories({ files }: Ports): Promise<void> {
  const { krill, krillData, krillGuard, trustAnchor } = onVolume;
  const inData = ['ssl', 'repo', 'repo/rrdp', 'repo/rsync', '.locks'].map(
    (name) => `${krillData}/${name}`,
  );
  for (const path of [krill, krillData, krillGuard, trustAnchor, ...inData])
    await files.directory(path, accessOf(path));
}

const writeToken = ({ files, randomToken }: Ports, { adminToken }: Desired): Promise<void> =>
  files.write(onVolume.krillToken, (adminToken ?? randomToken()).reveal(), krillOnly);

/** The certificate that Krill presents to NGINX from its next start on. */
export async function issueKrillCertificate(ports: CertificatePorts): Promise<void> {
  const tlsCa = await ensureTlsCa(ports);
  // Krill loads a new certificate only at a restart, so this one gets the long lifetime of the CA.
  const days = certificateDays.tlsCa;
  const pair = await ports.certificates.server(tlsCa, [krillTlsName], days);
  await ports.files.write(onVolume.krillKey, pair.key.reveal(), krillOnly);
  await ports.files.write(onVolume.krillCertificate, pair.certificate, krillOnly);
}

const krillService = async ({ swarm }: Ports): Promise<ServiceState | undefined> =>
  (await swarm.services()).find(({ name }) => name === 'krill');
