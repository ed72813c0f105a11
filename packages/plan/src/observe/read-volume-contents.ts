import {
  acmeAccountSchema,
  answersOf,
  clusterSchema,
  type Ip,
  isIp,
  type KrillState,
  krillStateSchema,
  memberSchema,
  onVolume,
  type Ports,
  parseIp,
  readRecord,
  readReissued,
  readRevoked,
  readSettings,
  restoreSchema,
  Secret,
  servingSchema,
  trustSchema,
} from '@krillmanager/core';
import type { VolumeContents } from '../state/observed.ts';

/** Reads the cluster's records on the volume (`files`). A missing file is null, or has no entry in a map by node. */
export async function readVolumeContents(
  ports: Ports,
  nodes: readonly Ip[],
): Promise<VolumeContents> {
  const { files, certificates } = ports;
  const settings = await readSettings(files);
  const certificate = await files.read(onVolume.certificate);
  // Includes nodes that are no longer configured, because a removal may have been interrupted.
  const nodesWithRecords = (await files.list(onVolume.nodes)).filter(isIp).map(parseIp);
  const allNodes = [...new Set([...nodes, ...nodesWithRecords])];
  const token = await files.read(onVolume.krillToken);
  const secrets = await files.read(onVolume.krillSecrets);
  const users = await files.read(onVolume.krillUsers);
  const account = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  const servingSpecs = await answersOf(nodes, (ip) =>
    readRecord(files, onVolume.wanted(ip), servingSchema),
  );
  return {
    cluster: await readRecord(files, onVolume.cluster, clusterSchema),
    settings,
    members: await answersOf(allNodes, (ip) =>
      readRecord(files, onVolume.member(ip), memberSchema),
    ),
    // The hash of the serving configuration that is assigned to each node.
    wanted: new Map([...servingSpecs].map(([ip, { hash }]) => [ip, hash])),
    wantedRelease: new Map(
      [...servingSpecs].flatMap(([ip, { release }]) => (release ? [[ip, release]] : [])),
    ),
    evicted: [...(await answersOf(allNodes, (ip) => files.read(onVolume.evicted(ip)))).keys()],
    // This directory offers the Swarm's join token to new nodes. Even the partial file of an
    // interrupted write counts, because it may hold the token.
    joinOpen: (await files.list(onVolume.join)).length > 0,
    // The nodes' TLS certificates that GlusterFS is to trust.
    trust: await readRecord(files, onVolume.storageTrust, trustSchema),
    // A damaged record must not stop a restore, which writes another one.
    restore: await readRecord(files, onVolume.restore, restoreSchema).catch(() => null),
    // The id of the last `reissue` order that has begun.
    reissued: await readReissued(files),
    releases: await files.list(onVolume.releases),
    certificate:
      certificate === null
        ? null
        : { pem: certificate, ...(await certificates.inspect(certificate)) },
    acmeFiles: account && { authority: account.authority ?? null, eabKey: account.eabKey ?? null },
    krill: {
      // Krill's first start uses up this permit, and writes the state. If the state were read
      // first, both could seem absent, and the plan would permit a second initialisation.
      permit: (await files.read(onVolume.krillPermit)) !== null,
      state: await readKrillState(ports),
      // The sentinel names the cluster that owns Krill's data. Krill's TLS certificate must be from
      // this cluster's TLS CA, which it is not after a restore from another cluster.
      prepared:
        (await files.read(onVolume.krillSentinel)) !== null &&
        (await files.read(onVolume.krillSettings)) !== null &&
        (await isKrillCertified(ports)),
      token: token?.trim() ? new Secret(token.trim()) : null,
    },
    krillSecrets: secrets === null ? null : new Secret(secrets),
    krillUsers: users === null ? null : new Secret(users),
    revokedLogins: await readRevoked(files),
    // Krill's former settings are kept until it has started with the new ones.
    hasFormerKrill: (await files.read(onVolume.krillFormer)) !== null,
    // Each file has the hash of the Krill settings that passed a trial on that node.
    tried: await answersOf(nodes, (ip) => files.read(onVolume.tried(ip))),
  };
}

/** Whether this cluster's TLS CA has signed Krill's certificate. Restored data may have a foreign one. */
export async function isKrillCertified({ files, certificates }: Ports) {
  const certificate = await files.read(onVolume.krillCertificate);
  const tlsCa = await files.read(onVolume.tlsCa);
  if (certificate === null || tlsCa === null) return false;
  return certificates.isSignedBy(tlsCa, certificate);
}

export async function readKrillState({ files }: Pick<Ports, 'files'>): Promise<KrillState> {
  return (await readRecord(files, onVolume.krillState, krillStateSchema))?.state ?? 'absent';
}
