import { z } from 'zod';
import { limits } from './limits.ts';
import { paths } from './paths.ts';
import {
  absolutePath,
  address,
  count,
  directory,
  domainName,
  email,
  everywhere,
  handle,
  memory,
  mountedPath,
  networks,
  notificationPath,
  origin,
  origins,
  ownLines,
  plainPath,
  port,
  proxyExceptions,
  proxyUrl,
  remote,
  route,
  rrdpPath,
  rsyncModule,
  tokenFile,
  whole,
} from './values.ts';

/** The keys of `krill` that every mode has. */
const anyKrill = {
  adminTokenFile: tokenFile,
  bgp: z
    .boolean()
    .optional()
    .describe(
      'let Krill compare your ROAs with BGP, using a RIS dump that it downloads from RIPE NCC; if not set, on, unless `krill.mode` is `testbed` or `repository`',
    ),
  ignoredRoutes: z
    .array(route)
    .meta({ title: 'a list of routes' })
    .optional()
    .describe(
      'own routes that are meant to be invalid, such as `192.0.2.0/25 => 64496`. The comparison with BGP does not report them, and `roas apply` needs no consent for them',
    ),
  removeRefusedObjects: z
    .boolean()
    .optional()
    .describe(
      "remove a publisher's object if it makes validators refuse the whole repository. The patched Krill then rejects further such objects from that publisher; if not set, on",
    ),
  settings: z
    .record(z.string(), z.unknown())
    .optional()
    .describe("keys of Krill's own krill.conf (docs/krill-settings.md)"),
  secretsFile: absolutePath
    .optional()
    .describe('file with the keys of krill.conf that are secret, in TOML'),
  files: z.array(mountedPath).max(64).optional().meta({
    title: 'a list of absolute paths',
    description: 'files and directories on every node that Krill needs, e.g. for an HSM',
  }),
  environment: z
    .record(z.string(), z.string())
    .optional()
    .describe('environment variables for Krill; put no secrets here'),
};

const krill = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z
      .literal('own')
      .describe(
        "`own`: your CA and its repository; `third-party`: your CA, which publishes in another operator's repository; `repository`: a publication server without a CA; `testbed`: a trial with its own trust anchor. Permanent once Krill is initialised",
      ),
    ca: handle,
    ...anyKrill,
  }),
  z.strictObject({ mode: z.literal('third-party'), ca: handle, ...anyKrill }),
  z.strictObject({ mode: z.literal('repository'), ...anyKrill }),
  z.strictObject({
    mode: z.literal('testbed'),
    cas: count('number of CAs', 1000),
    // Krill's own limit.
    roas: count('number of ROAs of each CA', 100),
    ...anyKrill,
  }),
]);

const tls = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z
      .literal('private')
      .describe(
        "`private`: certificates from the cluster's own TLS CA; `acme`: from a public one, such as Let's Encrypt; `own`: your files",
      ),
  }),
  z.strictObject({
    mode: z.literal('acme'),
    email,
    directory,
    authority: absolutePath
      .optional()
      .describe('PEM file with the TLS CA of a private ACME server'),
    dnsHook: absolutePath
      .optional()
      .describe(
        "program that sets the DNS-01 record, for use if port 80 is closed. It must be on every node, and gets the arguments of lego's `exec` provider",
      ),
    dnsWaitSeconds: z
      .int()
      .min(0)
      .max(3600)
      .optional()
      .describe(
        "seconds to wait after `tls.dnsHook` has set the record; if not set, the cluster waits until the zone's name servers have it, for 120 s at most",
      ),
    dnsFollowCname: z
      .boolean()
      .optional()
      .describe('if `_acme-challenge.NAME` is a CNAME, call `tls.dnsHook` with its target'),
    eabKeyId: z
      .string()
      .regex(/^[\x21-\x7e]{1,256}$/)
      .optional()
      .meta({
        title: 'a key identifier',
        description:
          'external account binding, for ACME servers that require it: the key identifier',
      }),
    eabKeyFile: absolutePath
      .optional()
      .describe('external account binding: file with the HMAC key, in base64url'),
  }),
  z.strictObject({
    mode: z.literal('own'),
    certificate: absolutePath.describe(
      'PEM file: the certificate for all the domains, then its chain',
    ),
    key: absolutePath.describe('PEM file: the private key of `tls.certificate`'),
  }),
]);

const originAuthority = plainPath(
  "PEM file: the TLS CAs that may sign the origin's certificate",
  paths.systemCas,
);

const publication = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z
      .literal('files')
      .describe(
        "`files`: each node serves the files that krillsync writes to its disk; `caching`: one NGINX caches another publication server, without a cluster (docs/caching.md); `mirror`: one server copies another server's repository and serves it (docs/mirrors.md)",
      ),
  }),
  z.strictObject({
    mode: z.literal('caching'),
    origin,
    notification: notificationPath,
    originAuthority,
    cacheDirectory: plainPath("directory of NGINX's cache", '/var/cache/nginx-rrdp'),
    cacheMiB: whole(64, 1_048_576, 4096).describe("maximum size of NGINX's cache, in MiB"),
  }),
  z.strictObject({
    mode: z.literal('mirror'),
    origin: origins,
    originAuthority,
    originName: domainName
      .optional()
      .describe(
        'host name that the mirror sends to the origin; if not set, the name in `publication.origin`, or `domains.rrdp` if that URI has an IP address',
      ),
    pollSeconds: whole(1, 3600, 1).describe(
      "seconds between two requests for the origin's notification file",
    ),
  }),
]);

const permanent = 'permanent with your own repository';

/** A map whose keys all have defaults. */
const section = <T extends z.ZodRawShape>(keys: T) =>
  z.strictObject(keys).prefault({} as z.input<z.ZodObject<T, z.core.$strict>>);

/** /etc/krillmanager/krillmanager.yaml. */
export const configurationSchema = z.strictObject({
  domains: z
    .union([
      domainName.describe('one name for Krill, RRDP and rsync; permanent with your own repository'),
      z.strictObject({
        krill: domainName.describe(`name of Krill's user interface and API; ${permanent}`),
        rrdp: domainName.describe(`name in the RRDP URIs; ${permanent}`),
        rsync: domainName.describe(`name in the rsync URIs; ${permanent}`),
      }),
    ])
    .transform((given) =>
      typeof given === 'string' ? { krill: given, rrdp: given, rsync: given } : given,
    ),
  uris: section({
    rrdpPath: rrdpPath.describe(`directory of the notification in the RRDP URIs; ${permanent}`),
    notification: z
      .string()
      .max(200)
      .regex(/^[\w~-][\w.~-]*$/)
      .optional()
      .meta({
        title: 'a file name',
        description:
          "on a mirror: the name of the origin's notification, if it is not `notification.xml`",
      }),
    rrdpPort: z
      .int()
      .min(1)
      .max(65_535)
      .optional()
      .describe(`port in the RRDP URIs, on which NGINX listens, too; ${permanent}`),
    rsyncModule: rsyncModule.describe(`module in the rsync URIs; ${permanent}`),
  }),
  nodes: z.array(address).min(1).max(64).optional().meta({
    title: 'a list of 1 to 64 addresses',
    description: 'addresses of all nodes, including this server; `--slave-ips` overrides it',
  }),
  storage: section({
    replicas: z
      .literal([3, 5, 'all'])
      .default(3)
      .describe(
        'number of replicas of the volume, with at most one brick on each node. An even number above 2 is rounded down: 4 nodes get 3 replicas',
      ),
    arbiter: address
      .optional()
      .describe(
        'the node whose brick stores file names but no data, which suits a small third server. You cannot add or remove the arbiter after the cluster is formed, but you can replace a dead one',
      ),
    allowTwo: z
      .boolean()
      .default(false)
      .describe('allow a cluster of two nodes, in which Krill stops if the first node is down'),
    tls: z
      .boolean()
      .optional()
      .describe(
        'let GlusterFS encrypt its traffic, and admit only the nodes; if not set, on. It cannot be switched off later',
      ),
    fastHeal: z
      .boolean()
      .optional()
      .describe(
        'when `init` adds bricks to the volume, it also sets the options with which a new volume heals faster; if not set, on',
      ),
    shutOutDegraded: z
      .boolean()
      .optional()
      .describe(
        'let the healthy nodes shut out a node whose disk stalls, whose brick hangs or whose link fails; if not set, on',
      ),
  }),
  managers: z
    .literal([1, 3, 5, 7])
    .optional()
    .describe('number of Swarm managers; if not set, 3, or 5 with seven nodes or more'),
  krill: krill.prefault({ mode: 'own' }),
  publication: publication.prefault({ mode: 'files' }),
  // Not in `publication`: every release treats stored settings that have that section as those of a mirror.
  serving: z
    .strictObject({
      stayCurrent: z
        .boolean()
        .optional()
        .describe(
          'a node that has lost the volume fetches updates from the other nodes over HTTPS, and refuses clients if it cannot stay current; if not set, on',
        ),
      limitUnsentData: z
        .boolean()
        .optional()
        .describe(
          'the agent sets net.ipv4.tcp_notsent_lowat on each server that has no value for it, so that slow downloads take little memory; if not set, on',
        ),
      // A Krill gives up a request after 240 s, and a signed message expires after 300 s.
      waitForKrillSeconds: z
        .int()
        .min(0)
        .max(180)
        .optional()
        .describe(
          'seconds that NGINX lets a request to Krill wait during a restart or a failover; if not set, 120',
        ),
    })
    .optional(),
  tls,
  ports: section({
    http: port('NGINX listens for HTTP', 80),
    https: port('NGINX listens for HTTPS', 443),
    rsync: port('rsyncd listens', 873),
    balancers: port('NGINX listens for load balancers (PROXY protocol)', 9443),
  }),
  access: section({
    krill: networks
      .default([...everywhere])
      .describe("clients that may use Krill's user interface and API; an empty list allows none"),
    balancers: networks
      .default([])
      .describe(
        'addresses of your load balancers. NGINX trusts the client addresses that they send to `ports.balancers`',
      ),
    monitoring: networks
      .default([])
      .describe(
        'clients that may read the status page, `/health` and the metrics on port 9655, such as your Prometheus. `/live` and `/ready` need no entry',
      ),
  }),
  proxy: section({
    url: proxyUrl,
    except: proxyExceptions,
  }),
  nginx: section({
    http: ownLines("your lines in NGINX's `http` block, on all nodes"),
    server: ownLines("your lines in each of NGINX's `server` blocks for HTTPS, on all nodes"),
  }),
  rsync: section({
    maxConnections: whole(1, 10_000, limits.rsyncMaxConnections).describe(
      'maximum number of simultaneous rsync connections on each node',
    ),
    extra: ownLines('your lines in rsyncd.conf, before the modules, on all nodes'),
  }),
  retention: section({
    replacedSeconds: whole(60, 604_800, 7200).describe(
      'seconds that replaced snapshots, deltas and rsync trees are kept for clients that still fetch them',
    ),
  }),
  hold: section({
    enabled: z
      .boolean()
      .default(true)
      .describe(
        'hold an update that removes many ROAs, until you run `krillmanager accept` or the hold ends by itself (docs/holds.md)',
      ),
    percent: whole(1, 100, 20).describe(
      'hold an update if relying parties would lose more than this percentage of all payloads, or a whole CA',
    ),
    least: whole(1, 1_000_000, 10).describe(
      'never hold an update by which relying parties would lose fewer payloads than this',
    ),
    emptiedCas: z
      .boolean()
      .optional()
      .describe(
        'also hold an update if a CA of this Krill or of `publishers.own` would lose all its VRPs; if not set, on',
      ),
    marginHours: whole(1, 8760, 4).describe(
      'a hold ends by itself this many hours before the first served manifest expires',
    ),
    passRenewals: z
      .boolean()
      .optional()
      .describe(
        'during a hold, publish the changes of a CA whose manifest expires soon, and keep holding the other CAs. Without it, that manifest ends the whole hold; if not set, on',
      ),
    maxDelayMinutes: z
      .int()
      .min(0)
      .max(10_080)
      .optional()
      .describe(
        'a hold ends by itself when it has delayed a new or repaired payload for this many minutes; 0 for no limit; if not set, 30',
      ),
  }),
  publishers: z
    .strictObject({
      independent: z
        .boolean()
        .optional()
        .describe(
          'treat the publishers outside this Krill as third parties: their own withdrawals are not held, and their expiring manifests raise no alert; if not set, on',
        ),
      own: z
        .array(
          z
            .string()
            .regex(/^[-\w/\\]{1,255}$/)
            .meta({ title: "a publisher's handle" }),
        )
        .meta({ title: "a list of publishers' handles" })
        .optional()
        .describe(
          'your own CAs that run on other servers and publish here. They do not count as third parties, so holds and alerts protect them',
        ),
    })
    .optional(),
  limits: section({
    krillMiB: memory('Krill and its supervisor', 2048),
    krillRsyncTreeMiB: memory(
      'the rsync tree of an unpatched Krill, which counts towards `limits.krillMiB`',
      1024,
    ),
    nginxMiB: memory('NGINX', 512),
    rsyncdMiB: memory('rsyncd', limits.rsyncdMiB),
    krillsyncMiB: memory('krillsync', 512),
  }),
  backup: section({
    everyHours: whole(0, 8760, 24).describe(
      'hours between automatic backups, which the first two nodes that are up each make; 0 disables them',
    ),
    keep: whole(1, 10_000, 7).describe(
      'number of automatic backups that each node keeps on its disk',
    ),
    directory: absolutePath
      .default(paths.backups)
      .describe('directory for the backups on each node; it must not be on the volume'),
    remote: remote(
      'vault:',
      "rclone remote of type `crypt` to which each node copies its backups, with root's `rclone.conf` on that node (docs/backup-and-restore.md)",
    ),
    keepRemote: whole(0, 10_000, 30).describe(
      'number of backups that `backup.remote` keeps for each node; 0 keeps all',
    ),
  }),
  log: section({
    level: z
      .enum(['error', 'warn', 'info', 'debug'])
      .default('warn')
      .describe('log level of Krill and NGINX'),
    keepDays: whole(1, 400, 14).describe(
      'days that each node keeps the access logs of NGINX and rsyncd, unless they exceed `log.keepMiB`',
    ),
    keepMiB: whole(64, 1_048_576, 2048).describe(
      'maximum size of the access logs on each node, in MiB; the oldest lines are deleted first',
    ),
    remote: remote(
      's3:bucket/logs',
      "rclone remote to which each node copies its access logs and Krill's log, with root's `rclone.conf` on that node",
    ),
    format: z
      .enum(['json', 'plain'])
      .default('json')
      .describe(
        'format of the access logs in `log.remote`: JSON records, or the lines as NGINX and rsyncd write them',
      ),
  }),
});

type Frozen<T> = unknown extends T
  ? T
  : T extends string | number | boolean | undefined
    ? T
    : { readonly [Key in keyof T]: Frozen<T[Key]> };

export type Configuration = Frozen<z.infer<typeof configurationSchema>>;
