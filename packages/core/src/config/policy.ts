import { dayMs } from '../base/units.ts';
export const agentUnit = 'krillmanager-agent.service';

/** How long a step waits before it fails; milliseconds. */
export const timeoutsMs = {
  agentStart: 30_000,
  names: 60_000,
  drained: 60_000,
  // For each question to a leaving node; it is asked three times.
  lastWord: 10_000,
  // An agent is down for a moment while it is replaced, and may be slow after its start.
  agentAnswer: 30_000,
  peerJoin: 60_000,
  // The new server's glusterd restarts twice.
  peerReturn: 180_000,
  brickOnline: 60_000,
  trust: 60_000,
  // Each glusterd restarts, and each node mounts the volume again.
  tlsSwitch: 180_000,
  // Since the last sign of progress from Krill. Large data takes long.
  krillInitialised: 300_000,
  krillRunning: 300_000,
  // Krill needs up to 30 s to exit, and a lost host keeps its locks for some seconds.
  krillEnded: 60_000,
  otherBackup: 1_800_000,
  // Longer than the audit counts a change as pending.
  roasValid: 150_000,
  servingHealthy: 120_000,
  // For Krill's next step, and then for all nodes. A new session of a large repository takes long.
  published: 300_000,
  eviction: 120_000,
  // Docker takes up to a minute to leave a Swarm without managers.
  newEpoch: 120_000,
  // A server may be slow to unpack a release, and tests it for some minutes.
  releaseChange: 900_000,
  // A client learns of a brick within 2 s, but may report it a minute later while it heals.
  brickConnected: 180_000,
  heal: 900_000,
  // An agent may learn only after 30 s that a brick is down, and a new one has to mount the volume.
  seedBegun: 90_000,
  seeded: 3_600_000,
} as const;

/** Lifetimes of certificates from the cluster's own TLS CA, in days. */
export const certificateDays = {
  tlsCa: 3650,
  server: 90,
  /** A node that is shut out cannot renew it, and needs it to be readmitted (docs/adr/0011). */
  agent: 3650,
} as const;

/**
 * Whether a certificate need not be renewed yet. It is renewed once less than a third of its
 * lifetime is left. It is also renewed if it starts in the future, because a clock was wrong.
 */
export const isLasting = (
  { notBeforeMs, notAfterMs }: { readonly notBeforeMs: number; readonly notAfterMs: number },
  days: number,
  nowMs: number,
): boolean => notBeforeMs <= nowMs && notAfterMs - nowMs >= (days / 3) * dayMs;

/** The "*" of a wildcard replaces exactly one label (RFC 9525, 6.3). */
export const covers = (names: readonly string[], domain: string): boolean =>
  names.includes(domain) || names.includes(domain.replace(/^[^.]+/, '*'));

/** Short timeouts: a cut-off node is gone before Swarm starts the next Krill (docs/adr/0003). */
export const volumeOptions: Readonly<Record<string, string>> = {
  'network.ping-timeout': '5',
  'server.tcp-user-timeout': '6',
  'server.keepalive-time': '3',
  'server.keepalive-interval': '1',
  'server.keepalive-count': '3',
  'client.tcp-user-timeout': '6',
  'client.keepalive-time': '3',
  'client.keepalive-interval': '1',
  'client.keepalive-count': '3',
  'cluster.quorum-type': 'auto',
  // A heal may find more entries deeper in the tree. They wait for the next scan, by default 10
  // minutes, while `init` waits for the new brick.
  'cluster.heal-timeout': '10',
  // close() returns once the bricks have the data, and a rename cannot overtake its file.
  'performance.flush-behind': 'off',
  'performance.strict-write-ordering': 'on',
  // If another node replaces a file, opening it fails, and a second open succeeds. With
  // open-behind, reading fails instead, repeatedly, until the next replacement (docs/adr/0026).
  'performance.open-behind': 'off',
  // Directory listings return names only. With attributes, Krill takes ten times as long, because
  // it lists its tasks at every step. The mount has the same setting.
  'performance.force-readdirp': 'off',
};

/** glusterd sets it when it creates a volume with replicas, but not when a volume grows. */
export const granularHealOption = 'cluster.granular-entry-heal';

/** More threads, because a heal waits for many round trips per file. A single brick refuses `shd-max-threads`. */
export const healOptions: Readonly<Record<string, string>> = {
  'cluster.shd-max-threads': '4',
  // By default, one thread of a brick serves all heals, and the others spin while a request waits.
  'performance.least-prio-threads': '16',
};

/** An agent may begin this repair at any time, so commands wait for this holder of the cluster's lock. */
export const repairOfBricks = 'repair of corrupt files in a brick';

/** The options of a volume whose bricks and clients speak only TLS. */
export const tlsOptions = { 'server.ssl': 'on', 'client.ssl': 'on' } as const;

export const hasTlsOptions = (options: Readonly<Record<string, string>> = {}): boolean =>
  options['server.ssl'] === 'on';
