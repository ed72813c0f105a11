import {
  hasIndependentPublishers,
  holdPassesRenewals,
  holdsEmptiedCas,
  staysCurrent,
  waitForKrillSeconds,
} from '../config/changed-defaults.ts';
import type { ClusterSettings } from '../model/cluster.ts';
import { holdReviewSeconds } from '../model/held-update.ts';
import { notificationName, notificationUri } from '../model/repository-uris.ts';
import { mebibyte } from '../model/units.ts';
import { agentReports, krillsyncUid, onVolume, paths } from '../paths.ts';
import { krillPortOf, krillTlsName, nginxHealthPort, servedPorts } from '../port-numbers.ts';
import type { FileEncoding } from '../ports/files.ts';
import { servingAccess } from './access.ts';
import { type ContainerSpec, contentHash, readable, tmpfs, writable } from './container-spec.ts';
import { downloadLimits } from './download-limits.ts';
import { messageBytes } from './krill-settings.ts';
import { limits } from './limits.ts';
import { mirrorOptions, originAuthority, originAuthorityFile, originsOf } from './mirror.ts';
import { directivesNamed } from './nginx-directives.ts';
import { nginxMemoryBytes, requestLimits, spoolBytes, waitInPauses } from './request-limits.ts';
import {
  executable,
  type Release,
  releaseDir,
  restartsOf,
  type ServingName,
  servingNames,
} from './services.ts';

/** A file on the volume that every node copies to its own disk and keeps up to date. */
export interface FollowedFile {
  readonly from: string;
  readonly to: string;
  readonly mode: number;
  /** How the file on the volume encodes the content of the copy. */
  readonly encoding?: FileEncoding;
}

/** The serving stack of one node. It is the same on every node, and runs without the cluster. */
export interface ServingSpec {
  /** Rendered files below the serving directory. */
  readonly files: readonly { readonly path: string; readonly content: string }[];
  readonly follows: readonly FollowedFile[];
  /** In the order in which they start. */
  readonly containers: readonly ContainerSpec[];
  /** Runs in place of krillsync while the node lacks the volume. Earlier releases ignore it. */
  readonly follower?: ContainerSpec;
}

export const servingHash = (spec: ServingSpec): string => contentHash(spec);

// Krill 0.16.1 writes <session>/<serial>/<unpredictable>/snapshot.xml.
const krillsFile =
  '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/[0-9]{1,15}/[0-9A-Za-z]{1,64}/(snapshot|delta)\\.xml';

/** Those of any publication server. krillsync's unfinished files begin with a dot. */
const anyName = "(?![.])[\\w.~!$&'()*+,;=:@-]+";
const anyFile = `${anyName}(/${anyName})*`;

/** The files lie in /publish/rrdp, whatever path their URIs have. */
function rrdpLocations(path: string, notification: string, isMirror: boolean) {
  const isUsual = path === '/rrdp/';
  const file =
    isUsual && !isMirror ? krillsFile : `(?<rrdp_file>${isMirror ? anyFile : krillsFile})`;
  const pathPattern = path.replaceAll('.', '\\.');
  return {
    path,
    pathPattern,
    notification,
    isUsual,
    /** Krill's snapshots and deltas, as a pattern in quotes for its braces. */
    files: `"^${pathPattern}${file}$"`,
    filesFrom: isUsual ? 'root /publish;' : 'alias /publish/rrdp/$rrdp_file;',
    notificationFrom: isUsual ? 'root /publish;' : `alias /publish/rrdp/${notification};`,
  };
}

/** The operator's lines. A block with its own headers, limits or error pages has to repeat them. */
const ownLines = ({ nginx: { http = '', server = '' }, rsync }: ClusterSettings) => ({
  http: http.trimEnd(),
  httpHeaders: directivesNamed('add_header', http),
  server: server.trimEnd(),
  serverHeaders: directivesNamed('add_header', server),
  errorPages: directivesNamed('error_page', server),
  // Those of the server replace those of `http`.
  limits:
    [server, http]
      .map((text) => directivesNamed('limit_conn', text))
      .find(({ length }) => length > 0) ?? [],
  replacesLimits: directivesNamed('limit_conn', server).length > 0,
  setsOutputBuffers: directivesNamed('output_buffers', http).length > 0,
  rsync: (rsync.extra ?? '').trimEnd(),
});

const connectionsOfWorker = (memoryMiB: number): number =>
  Math.min(
    Math.floor((memoryMiB * limits.nginxConnectionsPerMiB) / limits.nginxWorkers),
    limits.nofile / 2,
  );

/** The variables of the serving stack's templates, as `it`. */
export const servingView = (settings: ClusterSettings) => ({
  domains: settings.domains,
  /** The distinct names: one, two or three. */
  names: [...new Set(Object.values(settings.domains))],
  nodes: [...settings.nodes].sort(),
  krillPort: krillPortOf(settings),
  /** The name in the certificate that Krill presents to NGINX. */
  krillTlsName,
  healthPort: nginxHealthPort,
  testbed: settings.krill.mode === 'testbed',
  /** The cluster publishes its own repository, not in a third party's. */
  repository: settings.krill.mode !== 'third-party',
  /** Null in a cluster. */
  mirror: settings.publication
    ? { origins: originsOf(settings), authority: originAuthority(settings).file }
    : null,
  rrdp: rrdpLocations(
    settings.uris.rrdpPath,
    notificationName(settings),
    settings.publication !== undefined,
  ),
  rsyncModule: settings.uris.rsyncModule.split('/')[0],
  own: ownLines(settings),
  /** NGINX answers the challenges of a public certificate authority by itself. */
  acme: settings.tls.mode === 'acme',
  access: servingAccess(settings.access),
  messageBytes: messageBytes(settings),
  krillRequests: { ...requestLimits(settings), ...waitInPauses(waitForKrillSeconds(settings)) },
  downloads: downloadLimits(settings),
  /** The number of NGINX's worker processes, and the connections that each accepts. */
  workers: {
    count: limits.nginxWorkers,
    connections: connectionsOfWorker(settings.limits.nginxMiB),
  },
  rsyncMaxConnections: settings.rsync.maxConnections,
  ports: servedPorts(settings),
  logLevel: settings.log.level,
});

type RenderServing = (
  template: 'nginx.conf' | 'rsyncd.conf',
  view: ReturnType<typeof servingView>,
) => string;

const certificates: readonly FollowedFile[] = [
  { from: onVolume.certificate, to: 'tls/server.pem', mode: 0o644 },
  { from: onVolume.certificateKey, to: 'tls/server.key', mode: 0o600 },
  { from: onVolume.authority, to: 'tls/authority.pem', mode: 0o644 },
];

/** The key pair that the cluster's authority issued for internal services (docs/adr/0023). */
const internalPair: readonly FollowedFile[] = [
  { from: onVolume.krillCertificate, to: 'tls/internal.pem', mode: 0o644 },
  { from: onVolume.krillKey, to: 'tls/internal.key', mode: 0o600 },
];

const originAddresses: readonly FollowedFile[] = [
  { from: onVolume.origins, to: 'origins.conf', mode: 0o644 },
];

const thumbprint: readonly FollowedFile[] = [
  { from: onVolume.acmeThumbprint, to: 'tls/thumbprint.conf', mode: 0o644 },
];

const anchor = onVolume.trustAnchor;
const trustAnchor: readonly FollowedFile[] = [
  { from: `${anchor}/ta.tal`, to: 'ta/ta.tal', mode: 0o644 },
  { from: `${anchor}/ta.cer.b64`, to: 'ta/ta.cer', mode: 0o644, encoding: 'base64' },
];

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
  ];
}

const volumeMounts = [
  // The parent of the repository. A bind mount keeps its directory, but krill/data is replaced if
  // it is restored or if Krill is started over. Only Krill's user can read the secrets there.
  readable(`${paths.volume}/${onVolume.krill}`, '/krill'),
  writable(`${paths.volume}/${onVolume.barrier}`, '/barrier'),
  readable(paths.heartbeats),
];

const barrierOptions = [
  '--barrier-dir=/barrier',
  `--barrier-peers=${paths.heartbeats}/${agentReports.barrierPeers}`,
];

export const krillsyncSpec: MakeSpec = (release, settings) => ({
  ...commonFields,
  name: 'krillsync',
  // It reads the authorities only at its start.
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
      : ['--source-uri-base=/krill/data/repo/rrdp/', '--poll-without-listing']),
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
    ...(settings.publication ? [originAuthority(settings).mount] : volumeMounts),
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

/** krillsync without anything of the volume: Docker refuses to mount one that does not answer. */
function followerSpec(release: Release, settings: ClusterSettings): ContainerSpec {
  const baseSpec = krillsyncSpec(release, settings);
  const volumeOption = /^--(source-uri-base|barrier-|max-removal|hold-|poll-)/;
  return {
    ...baseSpec,
    argv: [
      ...baseSpec.argv.filter((word) => !volumeOption.test(word)),
      `--source-uri-base=https://${krillTlsName}:${settings.ports.https}${settings.uris.rrdpPath}`,
      ...settings.nodes.toSorted().map((ip) => `--peer=${ip}`),
      '--ca-file=/authority.pem',
      '--poll-interval=1',
    ],
    mounts: [
      ...baseSpec.mounts.filter((mount) => !volumeMounts.some((each) => each === mount)),
      // Only the file, because keys are beside it. It does not change without the volume.
      readable(`${paths.serving}/tls/authority.pem`, '/authority.pem'),
    ],
  };
}

/** The parents of what is replaced by rename, never the symlink or the file itself. */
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
const specs: Readonly<Record<ServingName, MakeSpec>> = {
  krillsync: krillsyncSpec,
  nginx: nginxSpec,
  rsyncd: rsyncdSpec,
};

/** The serving stack of every node. With a third party's repository, it serves only Krill. */
export function servingSpec(
  settings: ClusterSettings,
  release: Release,
  render: RenderServing,
): ServingSpec {
  const view = servingView(settings);
  const serviceNames: readonly string[] = settings.stopped ? [] : servingNames(view.repository);
  const canFollow =
    serviceNames.includes('krillsync') && view.nodes.length > 1 && staysCurrent(settings);
  return {
    files: [
      ...(['nginx.conf', 'rsyncd.conf'] as const).map((path) => ({
        path,
        content: render(path, view),
      })),
      ...(settings.originAuthorities
        ? [{ path: originAuthorityFile, content: settings.originAuthorities }]
        : []),
    ],
    follows: [
      ...certificates,
      ...(view.mirror ? originAddresses : view.repository ? internalPair : []),
      ...(view.testbed ? trustAnchor : []),
      ...(view.acme ? thumbprint : []),
    ],
    containers: Object.entries(specs)
      .filter(([name]) => serviceNames.includes(name))
      .map(([, make]) => make(release, settings)),
    ...(canFollow && { follower: followerSpec(release, settings) }),
  };
}
