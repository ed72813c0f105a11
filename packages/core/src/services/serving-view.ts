import { servingAccess } from '../config/access.ts';
import { waitForKrillSeconds } from '../config/changed-defaults.ts';
import { messageBytes } from '../config/krill-settings.ts';
import { limits } from '../config/limits.ts';
import { directivesNamed } from '../config/nginx-directives.ts';
import { krillPortOf, krillTlsName, nginxHealthPort, servedPorts } from '../config/port-numbers.ts';
import { notificationName } from '../config/repository-uris.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { downloadLimits } from './download-limits.ts';
import { originAuthority, originsOf } from './mirror.ts';
import { requestLimits, waitInPauses } from './request-limits.ts';

// Krill 0.16.1 writes <session>/<serial>/<unpredictable>/snapshot.xml.
const krillsFile =
  '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/[0-9]{1,15}/[0-9A-Za-z]{1,64}/(snapshot|delta)\\.xml';

/** File names of any publication server, for a mirror. Names with a leading dot are krillsync's unfinished files. */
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

/** The operator's own lines. An NGINX block with its own headers, limits or error pages inherits none of them. */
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
  /** NGINX answers the challenges of an ACME server by itself. */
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
