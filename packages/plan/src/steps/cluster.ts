/**
 * The steps that write the cluster's own records: its id, settings, TLS certificates and ACME account.
 * `files` is the shared volume. To "publish" something is to write it there, from where each node's
 * agent copies it. The step `authority.replace` concerns the cluster's private TLS CA, not an RPKI CA.
 *
 * Invariant: of two files that belong together, the one that the planner checks is written last. So the
 * next run repeats a step that has crashed in between.
 */

import {
  type AcmeFiles,
  acmeAccountSchema,
  addRevoked,
  agentUnit,
  type ClusterRecord,
  type ClusterSettings,
  certificateDays,
  clusterSchema,
  contentHash,
  count,
  type KeyPair,
  keepAppliedText,
  onVolume,
  type Ports,
  paths,
  readableToAll,
  readRecord,
  recordLastChange,
  roleOf,
  rootOnly,
  Secret,
  timeoutsMs,
  UserError,
  until,
} from '@krillmanager/core';
import type { Handlers } from './handler.ts';
import { prepareVolume } from './prepare-volume.ts';

export type ClusterStep = Readonly<
  | { kind: 'cluster.found'; cluster: ClusterRecord }
  /** A mirror serves a copy of a repository, and has neither GlusterFS nor Swarm. */
  | { kind: 'mirror.prepare' }
  /** Raises the cluster's epoch during `recover`, which makes all agents leave the old Swarm. */
  | { kind: 'cluster.renew'; cluster: ClusterRecord }
  | { kind: 'settings.publish'; settings: ClusterSettings }
  | { kind: 'authority.replace'; destructive: true }
  | { kind: 'certificate.issue'; names: readonly string[] }
  | { kind: 'certificate.copy'; names: readonly string[] }
  | { kind: 'acme.prepare'; directory: string }
  | { kind: 'acme.order' }
  | { kind: 'configuration.keep' }
  | { kind: 'recovery.end' }
>;

const tlsCaName = 'Krill Manager';

export const clusterHandlers: Handlers<ClusterStep> = {
  'cluster.found': {
    describe: ({ cluster }) => `record the new id ${cluster.id}`,
    apply: async ({ cluster }, context) => {
      const { files } = context.ports;
      const existingCluster = await readRecord(files, onVolume.cluster, clusterSchema);
      if (existingCluster !== null && existingCluster.id !== cluster.id) {
        throw new UserError(`the volume belongs to cluster ${existingCluster.id} already`, {
          hint: 'run the same command again',
        });
      }
      if (roleOf(context.desired.settings) === 'member') await prepareVolume(context);
      await files.write(onVolume.cluster, JSON.stringify(cluster), readableToAll);
    },
  },
  'mirror.prepare': {
    describe: () => `make this server a mirror, with its settings in ${paths.mirror}`,
    apply: async (_step, { ports: { units, becomeMirror } }) => {
      // An agent reads its role only at its start. Stop it here; a later step starts it again.
      if (await units.isActive(agentUnit)) await units.disable(agentUnit);
      await becomeMirror();
    },
  },
  'cluster.renew': {
    describe: ({ cluster }) =>
      `begin epoch ${cluster.epoch} of the cluster: its nodes leave the old Swarm`,
    apply: async ({ cluster }, { ports: { files, agents, clock }, desired, progress }) => {
      await files.write(onVolume.cluster, JSON.stringify(cluster), readableToAll);
      // This server's agent leaves the old Swarm before it takes over the epoch.
      const hasAdoptedEpoch = async (): Promise<boolean> => {
        const status = await agents.status(desired.self);
        progress(status?.doing);
        return status?.cluster?.epoch === cluster.epoch;
      };
      await until(hasAdoptedEpoch, {
        clock,
        timeoutMs: timeoutsMs.newEpoch,
        what: `this server's agent to take over epoch ${cluster.epoch}`,
        hint: 'see "krillmanager logs agent", then run this command again',
      });
    },
  },
  'settings.publish': {
    describe: ({ settings }) => `save the settings for ${count(settings.nodes.length, 'node')}`,
    apply: async ({ settings }, { ports: { files } }) => {
      await writeKrillSettings(settings, files);
      await files.write(onVolume.settings, JSON.stringify(settings), readableToAll);
    },
  },
  'authority.replace': {
    describe: () =>
      "replace the cluster's TLS CA: clients that trust it need the new one, and the agents make new keys",
    ask: () => ({ title: "Replacing the cluster's keys and Krill's token", word: 'replace keys' }),
    apply: async (_step, { ports }) => {
      // So that no restore brings it back.
      const formerKey = await ports.files.read(onVolume.tlsCaKey);
      if (formerKey !== null) await addRevoked(ports.files, [contentHash(formerKey.trim())]);
      await createTlsCa(ports);
    },
  },
  'certificate.issue': {
    describe: ({ names }) =>
      `issue a TLS certificate for ${names.join(', ')} from the private TLS CA`,
    apply: ({ names }, { ports }) => issueCertificate(names, ports),
  },
  'certificate.copy': {
    describe: ({ names }) => `install your TLS certificate for ${names.join(', ')}`,
    apply: async (_step, { ports, desired: { certificate } }) => {
      // The TLS CA is needed even with the operator's certificate, because NGINX verifies Krill by it.
      await ensureTlsCa(ports);
      if (certificate !== undefined) await publishCertificate(certificate, ports);
    },
  },
  'acme.prepare': {
    describe: ({ directory }) => `prepare the ACME account at ${directory.split('/')[2]}`,
    apply: (_step, { ports, desired: { acmeFiles } }) => prepareAcmeAccount(acmeFiles, ports),
  },
  'acme.order': {
    describe: () => 'order the TLS certificate by ACME',
    apply: async (_step, { ports, progress, warn }) => {
      const problem = await ports.orderAcme(progress);
      if (problem !== null) warn?.(problem);
    },
  },
  'configuration.keep': {
    describe: () => 'store the configuration file for "krillmanager edit"',
    apply: async (_step, { ports: { files, clock }, desired: { configuration, settings } }) => {
      if (configuration !== undefined) await keepAppliedText(configuration.reveal(), files);
      // Only now, because settings that Krill refuses are rolled back, and then outdate no file.
      await recordLastChange(files, settings, clock.now());
    },
  },
  'recovery.end': {
    // Without this marker, a later `recover` asks for confirmation again, and begins a new epoch.
    describe: () => 'record that the interrupted recovery is complete',
    apply: (_step, { ports }) => ports.local.remove(paths.recovery),
  },
};

/**
 * Keeps the key of an existing account, which may have authorizations and rate limits.
 * @param acmeFiles the CA certificate of a private ACME server (not the cluster's TLS CA), and the key
 * for external account binding. Each is null if it is not configured
 */
async function prepareAcmeAccount(
  acmeFiles: AcmeFiles = { authority: null, eabKey: null },
  { files, certificates }: CertificatePorts,
): Promise<void> {
  const existingAccount = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  let key = existingAccount?.key;
  if (key === undefined) {
    const newKey = await certificates.accountKey();
    key = newKey.key.reveal();
    // Written first, because the account marks both as complete.
    const nginxLine = `set $thumbprint "${newKey.thumbprint}";\n`;
    await files.write(onVolume.acmeThumbprint, nginxLine, readableToAll);
  }
  await files.write(onVolume.acmeAccount, JSON.stringify({ ...acmeFiles, key }), rootOnly);
}

/** Krill's container sees only its own directory on the volume, so it gets a copy there. */
export const writeKrillSettings = (
  settings: ClusterSettings,
  files: Ports['files'],
): Promise<void> => files.write(onVolume.krillSettings, JSON.stringify(settings), readableToAll);

export type CertificatePorts = Pick<Ports, 'files' | 'certificates'>;

/** Issues a serving certificate from the cluster's TLS CA. All nodes adopt it. */
export async function issueCertificate(names: readonly string[], ports: CertificatePorts) {
  const tlsCa = await ensureTlsCa(ports);
  const pair = await ports.certificates.server(tlsCa, names, certificateDays.server);
  await publishCertificate(pair, ports);
}

/** Puts a serving certificate on the volume, from where every node copies it. */
export async function publishCertificate(
  { certificate, key }: KeyPair,
  { files }: Pick<Ports, 'files'>,
): Promise<void> {
  // The key is written first, because the certificate marks the pair as complete.
  await files.write(onVolume.certificateKey, key.reveal(), rootOnly);
  await files.write(onVolume.certificate, certificate, readableToAll);
}

export async function ensureTlsCa(ports: CertificatePorts): Promise<KeyPair> {
  const certificate = await ports.files.read(onVolume.tlsCa);
  const key = await ports.files.read(onVolume.tlsCaKey);
  if (certificate !== null && key !== null) return { certificate, key: new Secret(key) };
  return createTlsCa(ports);
}

async function createTlsCa({ files, certificates }: CertificatePorts): Promise<KeyPair> {
  // Remove the old certificate first, so that a crash cannot leave it beside the new key.
  await files.remove(onVolume.tlsCa);
  const pair = await certificates.issueCa(tlsCaName, certificateDays.tlsCa);
  await files.write(onVolume.tlsCaKey, pair.key.reveal(), rootOnly);
  await files.write(onVolume.tlsCa, pair.certificate, readableToAll);
  return pair;
}

/** Renews the TLS CA's certificate with the same key and name, so clients can still use the old one. */
export async function renewTlsCa({ files, certificates }: CertificatePorts): Promise<void> {
  const key = await files.read(onVolume.tlsCaKey);
  if (key === null) return;
  const { tlsCa: days } = certificateDays;
  const { certificate } = await certificates.issueCa(tlsCaName, days, new Secret(key));
  await files.write(onVolume.tlsCa, certificate, readableToAll);
}
