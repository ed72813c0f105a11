import { contentHash } from '../base/canonical-json.ts';
import { mebibyte } from '../base/units.ts';
import {
  hasIndependentPublishers,
  holdPassesRenewals,
  holdsEmptiedCas,
} from '../config/changed-defaults.ts';
import { limits } from '../config/limits.ts';
import { agentReports, krillsyncUid, onVolume, paths } from '../config/paths.ts';
import { krillTlsName } from '../config/port-numbers.ts';
import { notificationUri } from '../config/repository-uris.ts';
import { executable, type Release, releaseDir, type ServingName } from '../config/services.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { restartsOf } from '../config/settings.ts';
import { holdReviewSeconds } from '../status/held-update.ts';
import { type ContainerSpec, readable, tmpfs, writable } from './container-spec.ts';
import { mirrorOptions, originAuthority } from './mirror.ts';
import { nginxMemoryBytes, spoolBytes } from './request-limits.ts';

/**
 * The containers that serve the repository on each node: krillsync, NGINX and rsyncd. `settings.publication` is set
 * only on a mirror, which copies another server. A hold delays an update that removes many ROAs. At the barrier, the
 * nodes' krillsyncs wait for each other, so that all show a new serial together.
 */

type MakeSpec = (release: Release, settings: ClusterSettings) => ContainerSpec;

const commonFields = { env: {}, pids: limits.pids, nofile: limits.nofile } as const;
/** For a handover and for "docker ps". The agent has its own, frequent checks (docs/adr/0017). */
const healthTiming = {
  intervalSeconds: 300,
  timeoutSeconds: 5,
  startSeconds: 5,
  retries: 3,
} as const;

function holdOptions(settings: ClusterSettings): readonly string[] {
  const { enabled, percent, least, marginHours } = settings.hold;
  if (!enabled) return [];
  return [
    `--max-removal=${percent}`,
    `--max-removal-least=${least}`,
    `--hold-margin=${marginHours * 3600}`,
    ...(holdsEmptiedCas(settings) ? ['--hold-emptied'] : []),
    ...(holdPassesRenewals(settings) ? ['--hold-pass-renewals'] : []),
    ...(holdPassesRenewals(settings) && hasIndependentPublishers(settings)
      ? [`--hold-grace=${holdReviewSeconds}`]
      : []),
    ...holdPeerOptions(settings),
  ];
}

/** Where each node's NGINX gives its own RRDP files to the other nodes (docs/adr/0023). */
const peerUri = ({ ports, uris }: ClusterSettings): string =>
  `https://${krillTlsName}:${ports.https}${uris.rrdpPath}`;

/** A directory without keys. A mount of the file alone would keep a TLS CA that was replaced. */
const tlsCaMount = readable(`${paths.serving}/peers`, '/peers');
const tlsCaOption = '--ca-file=/peers/authority.pem';

/** A node without content begins with that of its peers, so that it holds what they hold. */
function holdPeerOptions(settings: ClusterSettings): readonly string[] {
  if (settings.nodes.length < 2) return [];
  return [
    ...settings.nodes.toSorted().map((ip) => `--hold-peer=${ip}`),
    `--hold-peer-uri=${peerUri(settings)}`,
    tlsCaOption,
  ];
}

const volumeMounts = [
  // The parent of the repository. A bind mount keeps its directory, but krill/data is replaced if
  // it is restored or if Krill is started over. Only Krill's user can read the secrets there.
  readable(`${paths.volume}/${onVolume.krill}`, '/krill'),
  // The same directory, with the same modes, is far quicker to read from the brick. A disk of its own could hang krillsync alone.
  { ...readable(`${paths.brick}/${onVolume.krill}`, '/brick'), ifOnDiskOf: paths.publish },
  writable(`${paths.volume}/${onVolume.barrier}`, '/barrier'),
  readable(paths.heartbeats),
];

const barrierOptions = [
  '--barrier-dir=/barrier',
  `--barrier-peers=${paths.heartbeats}/${agentReports.barrierPeers}`,
  `--poll-hints=${paths.heartbeats}`,
];

export const krillsyncSpec: MakeSpec = (release, settings) => ({
  ...commonFields,
  name: 'krillsync',
  // krillsync reads the TLS CAs only at its start. This hash replaces the container when they change.
  env: settings.originAuthorities
    ? { KRILLMANAGER_AUTHORITIES: contentHash(settings.originAuthorities) }
    : {},
  image: release.images.krillsync,
  argv: [
    executable(release),
    'krillsync',
    notificationUri(settings),
    ...(settings.publication
      ? mirrorOptions(settings.publication, settings)
      : [
          '--source-uri-base=/krill/data/repo/rrdp/',
          '--source-copy=/brick/data/repo/rrdp/',
          '--poll-without-listing',
        ]),
    '--state-dir=/publish/state',
    '--rrdp-dir=/publish/rrdp',
    '--rsync-dir=/publish/rsync',
    '--rsync-skip-bad',
    `--cleanup-after=${settings.retention.replacedSeconds}`,
    ...(settings.publication ? [] : [...barrierOptions, ...holdOptions(settings)]),
    ...(settings.publication ? [] : [`--rrdp-max-deltas=${limits.deltas}`]),
    '--gzip',
    '--watch',
  ],
  user: `${krillsyncUid}:${krillsyncUid}`,
  capabilities: [],
  mounts: [
    ...(settings.publication ? [originAuthority(settings).mount] : [...volumeMounts, tlsCaMount]),
    writable(paths.publish, '/publish'),
    readable(releaseDir(release)),
    tmpfs('/tmp'),
  ],
  memoryBytes: settings.limits.krillsyncMiB * mebibyte,
  stopSignal: 'SIGTERM',
  stopGraceSeconds: 10,
  health: {
    ...healthTiming,
    argv: ['healthcheck', '/publish/state'],
    startSeconds: 10,
  },
  ...restartsOf('krillsync', settings),
});

/** A krillsync that copies from the other nodes while the volume is down. Docker cannot mount a hung volume. */
export function followerSpec(release: Release, settings: ClusterSettings): ContainerSpec {
  const baseSpec = krillsyncSpec(release, settings);
  const volumeOption = /^--(source-|barrier-|max-removal|hold-|poll-|ca-file)/;
  return {
    ...baseSpec,
    argv: [
      ...baseSpec.argv.filter((word) => !volumeOption.test(word)),
      `--source-uri-base=${peerUri(settings)}`,
      ...settings.nodes.toSorted().map((ip) => `--peer=${ip}`),
      tlsCaOption,
      '--poll-interval=1',
    ],
    mounts: baseSpec.mounts.filter((mount) => !volumeMounts.some((each) => each === mount)),
  };
}

/** Files here are replaced by rename, which a bind mount of the file would miss. So their parents are mounted. */
const servingMounts = [
  readable(paths.serving, '/serving'),
  readable(paths.publish, '/publish'),
  writable(paths.accessLogs, '/logs'),
];

/** docker/base/relay-logs keeps a stalled disk or dockerd from delaying requests. */
const relayLogs = (service: ServingName) =>
  ['relay-logs', '/run/access.log', `/logs/${service}.log`] as const;

const spools = (settings: ClusterSettings) =>
  Object.entries(spoolBytes(settings)).map(([kind, bytes]) => tmpfs(`/tmp/${kind}`, bytes, 0o700));

export const nginxSpec: MakeSpec = (release, settings) => ({
  ...commonFields,
  name: 'nginx',
  image: release.images.nginx,
  argv: [...relayLogs('nginx'), 'nginx', '-c', '/serving/nginx.conf', '-g', 'daemon off;'],
  user: null,
  // CHOWN: the master process gives its temporary directories on the tmpfs to the workers' user.
  capabilities: ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'CHOWN'],
  mounts: [
    ...servingMounts,
    ...(settings.publication ? [originAuthority(settings).mount] : []),
    tmpfs('/tmp'),
    ...(settings.publication ? [] : spools(settings)),
    tmpfs('/run', limits.temporaryBytes, 0o755),
  ],
  memoryBytes: settings.publication
    ? settings.limits.nginxMiB * mebibyte
    : nginxMemoryBytes(settings),
  stopSignal: 'SIGQUIT',
  stopGraceSeconds: 15,
  // The previous container may still answer on the port. The file exists once this one listens.
  health: { ...healthTiming, argv: ['bash', '-c', 'test -s /run/nginx.pid && exec healthcheck'] },
  handsOver: true,
  ...restartsOf('nginx', settings),
});

/** Connections that transfer files, and those that have not named a module yet. */
export const rsyncdConnections = ({ rsync }: Pick<ClusterSettings, 'rsync'>): number =>
  rsync.maxConnections + limits.rsyncOtherConnections;

/** Each connection has its own process. If there are too many, new connections wait. */
export const rsyncdSpec: MakeSpec = (release, settings) => {
  const port = String(settings.ports.rsync);
  const connections = rsyncdConnections(settings);
  return {
    ...commonFields,
    name: 'rsyncd',
    image: release.images.rsyncd,
    argv: [
      ...relayLogs('rsyncd'),
      'accept-rsync',
      port,
      '/serving/rsyncd.conf',
      String(connections),
    ],
    user: null,
    capabilities: ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'SYS_CHROOT'],
    // An empty directory covers NGINX's keys.
    mounts: [
      ...servingMounts,
      tmpfs('/serving/tls', mebibyte, 0o500),
      tmpfs('/run', limits.temporaryBytes, 0o755),
    ],
    memoryBytes: rsyncdMemory(settings.limits.rsyncdMiB * mebibyte, connections),
    pids: connections + limits.pids,
    stopSignal: 'SIGTERM',
    stopGraceSeconds: 15,
    health: { ...healthTiming, argv: ['healthcheck', port, String(connections)] },
    handsOver: true,
    ...restartsOf('rsyncd', settings),
  };
};

/** A process with its socket. A transfer takes a little more, and an idle connection less. */
const rsyncConnectionBytes = 1.25 * mebibyte;

/** The default limit grows with the connections; the operator's own limit stays. */
const rsyncdMemory = (limitBytes: number, connections: number): number =>
  limitBytes === limits.rsyncdMiB * mebibyte
    ? Math.max(limitBytes, connections * rsyncConnectionBytes)
    : limitBytes;

/** In the order in which a node starts them. */
export const servingContainers: Readonly<Record<ServingName, MakeSpec>> = {
  krillsync: krillsyncSpec,
  nginx: nginxSpec,
  rsyncd: rsyncdSpec,
};
