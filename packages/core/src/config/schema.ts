import { z } from 'zod';
import { paths } from '../paths.ts';
import { everywhere } from '../services/access.ts';
import { limits } from '../services/limits.ts';
import {
  absolutePath,
  address,
  count,
  directory,
  domainName,
  email,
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
      'Krill compares ROAs with BGP, by a dump from RIPE NCC; if not set, on in a new cluster, except for a test bed or a repository alone',
    ),
  removeRefusedObjects: z
    .boolean()
    .optional()
    .describe(
      "a publisher's object for which validators refuse the whole repository is removed, and the patched Krill refuses its next ones; if not set, on in a new cluster",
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
    .describe("variables of Krill's environment; no secrets"),
};

const krill = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z.literal('own').describe('what Krill is for; permanent once Krill is initialised'),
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
      .describe("PEM file: the TLS CA that signed the directory's own certificate, if private"),
    dnsHook: absolutePath
      .optional()
      .describe(
        'program on every node that sets a DNS record, if port 80 is closed; it is called as by `exec` of lego',
      ),
    dnsWaitSeconds: z
      .int()
      .min(0)
      .max(3600)
      .optional()
      .describe(
        'the wait after `tls.dnsHook` has set a record; if not set, until its name servers have it, 120 s at most',
      ),
    dnsFollowCname: z
      .boolean()
      .optional()
      .describe('`tls.dnsHook` gets the name to which a CNAME of the record points'),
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
    key: absolutePath.describe('PEM file: its private key'),
  }),
]);

const originAuthority = plainPath(
  "PEM file: the TLS CAs that may sign the origin's certificate",
  paths.authorities,
);

const publication = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z
      .literal('files')
      .describe(
        '`files`: each node serves files that krillsync writes to its disk; `caching`: one NGINX before another publication server, without a cluster (docs/caching.md); `mirror`: this server alone serves copies of the files of another one (docs/mirrors.md)',
      ),
  }),
  z.strictObject({
    mode: z.literal('caching'),
    origin,
    notification: notificationPath,
    originAuthority,
    cacheDirectory: plainPath('where NGINX keeps its copies', '/var/cache/nginx-rrdp'),
    cacheMiB: whole(64, 1_048_576, 4096).describe('size of all copies, MiB'),
  }),
  z.strictObject({
    mode: z.literal('mirror'),
    origin: origins,
    originAuthority,
    originName: domainName
      .optional()
      .describe(
        'the name that the origin is asked for; if not set, its own, or `domains.rrdp` if it is an address',
      ),
    pollSeconds: whole(1, 3600, 1).describe('how often the origin is asked for its notification'),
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
    description: 'addresses of all nodes, that of this server too; `--slave-ips` overrides it',
  }),
  storage: section({
    replicas: z
      .literal([3, 5, 'all'])
      .default(3)
      .describe(
        'replicas of the volume, at most one brick on each node; 4 nodes get 3 replicas, because an even number above 2 is not used',
      ),
    arbiter: address
      .optional()
      .describe(
        'the node whose brick has file names but no data, for a small third server; a formed cluster cannot gain or lose an arbiter, but a dead one can be replaced',
      ),
    allowTwo: z
      .boolean()
      .default(false)
      .describe('allow a cluster of two nodes, in which Krill stops if the first node is down'),
    tls: z
      .boolean()
      .optional()
      .describe(
        'whether GlusterFS encrypts its traffic and admits only the nodes; if not set, a new cluster does, and an existing one stays as it is',
      ),
    fastHeal: z
      .boolean()
      .optional()
      .describe(
        'whether `init` gives a grown volume the heal options of a new one; if not set, on in a new cluster',
      ),
    shutOutDegraded: z
      .boolean()
      .optional()
      .describe(
        'whether the healthy nodes shut out a stalled disk, a hanging brick or a failing link; if not set, on in a new cluster',
      ),
  }),
  managers: z
    .literal([1, 3, 5, 7])
    .optional()
    .describe('number of Swarm managers; if not set, 3, or 5 with seven nodes or more'),
  krill: krill.prefault({ mode: 'own' }),
  publication: publication.prefault({ mode: 'files' }),
  // Not in `publication`: every release takes stored settings with that section for a mirror's.
  serving: z
    .strictObject({
      stayCurrent: z
        .boolean()
        .optional()
        .describe(
          'a node without the volume follows its peers over HTTPS, and one that cannot be current refuses clients; if not set, on in a new cluster',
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
          'how long a request waits while Krill restarts or fails over; if not set, 120 in a new cluster',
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
        'load balancers; NGINX trusts the client addresses that they send to `ports.balancers`',
      ),
    monitoring: networks
      .default([])
      .describe('other clients that may read more from the agents than `/live` and `/ready`'),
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
      'connections that rsyncd takes on each node',
    ),
    extra: ownLines('your lines in rsyncd.conf, before the modules, on all nodes'),
  }),
  retention: section({
    replacedSeconds: whole(60, 604_800, 7200).describe(
      'how long replaced snapshots, deltas and trees stay for clients that are behind',
    ),
  }),
  hold: section({
    enabled: z
      .boolean()
      .default(true)
      .describe('an update that removes much waits for `krillmanager accept`'),
    percent: whole(1, 100, 20).describe(
      'it is held if relying parties lose more than this share of all payloads, or a whole CA',
    ),
    least: whole(1, 1_000_000, 10).describe('it is never held if they lose fewer payloads'),
    emptiedCas: z
      .boolean()
      .optional()
      .describe(
        'it is also held if a CA of this Krill or of `publishers.own` loses all its VRPs; if not set, on in a new cluster',
      ),
    marginHours: whole(1, 8760, 4).describe(
      'a hold ends by itself this long before the first served manifest expires',
    ),
    passRenewals: z
      .boolean()
      .optional()
      .describe(
        'a CA with a short-lived manifest is published during a hold, and does not end it; if not set, on in a new cluster',
      ),
    maxDelayMinutes: z
      .int()
      .min(0)
      .max(10_080)
      .optional()
      .describe(
        'a hold ends this long after a new or repaired payload began to wait behind it; 0 for no limit; if not set, 30 in a new cluster',
      ),
  }),
  publishers: z
    .strictObject({
      independent: z
        .boolean()
        .optional()
        .describe(
          "a third party's own withdrawals are not held, and its expiring manifests raise no alert; if not set, on in a new cluster",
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
          'publishers that are no third parties, because they are your CAs on other servers',
        ),
    })
    .optional(),
  limits: section({
    krillMiB: memory('Krill with its rsync tree', 2048),
    krillRsyncTreeMiB: memory("Krill's own rsync tree, a part of `krillMiB`", 1024),
    nginxMiB: memory('NGINX', 512),
    rsyncdMiB: memory('rsyncd', limits.rsyncdMiB),
    krillsyncMiB: memory('krillsync', 512),
  }),
  backup: section({
    everyHours: whole(0, 8760, 24).describe(
      'hours between two backups of each of the first two nodes that are up; 0 for none',
    ),
    keep: whole(1, 10_000, 7).describe('backups that each of them keeps'),
    directory: absolutePath
      .default(paths.backups)
      .describe('where each of them keeps its backups; never on the volume'),
    remote: remote("where each of them copies its backups, by root's rclone on that server"),
    keepRemote: whole(0, 10_000, 30).describe(
      'backups that stay there for each server; 0: nothing is deleted',
    ),
  }),
  log: section({
    level: z
      .enum(['error', 'warn', 'info', 'debug'])
      .default('warn')
      .describe('what Krill and NGINX write to their logs'),
    keepDays: whole(1, 400, 14).describe(
      'how long each node keeps the access logs of NGINX and rsyncd, up to `log.keepMiB`',
    ),
    keepMiB: whole(64, 1_048_576, 2048).describe(
      'largest size of these access logs on each node, MiB; the oldest lines are deleted first',
    ),
    remote: remote(
      "where each node copies its access logs and Krill's messages, by root's rclone on that node",
    ),
    format: z
      .enum(['json', 'plain'])
      .default('json')
      .describe('lines of the access logs there: JSON records, or as NGINX and rsyncd write them'),
  }),
});

type Frozen<T> = unknown extends T
  ? T
  : T extends string | number | boolean | undefined
    ? T
    : { readonly [Key in keyof T]: Frozen<T[Key]> };

export type Configuration = Frozen<z.infer<typeof configurationSchema>>;
