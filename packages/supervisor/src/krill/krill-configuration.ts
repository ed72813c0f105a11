import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';
import {
  type ClusterSettings,
  comparesWithBgp,
  defaultOf,
  type Ip,
  type KrillSettings,
  krillNumber,
  krillPortOf,
  messageBytes,
  proxyEnvironment,
  repositoryUris,
  type StoredUsers,
  serialSeconds,
  settingsForKrill,
  usualObjectBytes,
  withStoredUsers,
} from '@krillmanager/core';
import { snapshotBytes } from '@krillmanager/krill-data';
import { type KrillKeys, withSecrets } from '@krillmanager/krill-data/krill-secrets';
import type { KrillPaths } from '../paths.ts';
import type { Permission } from '../supervision.ts';

interface StartParameters {
  readonly paths: Pick<KrillPaths, 'data' | 'socket' | 'pid'>;
  readonly adminToken: string;
  /** The keys of `krill.secretsFile`. */
  readonly secrets: KrillKeys;
  readonly users?: StoredUsers;
  readonly secondsBetweenSerials: number;
}

export const serviceUriOf = ({ domains }: ClusterSettings): string => `https://${domains.krill}/`;

/** The keys of krill.conf, without the addresses on which Krill listens. */
export function krillKeys(settings: ClusterSettings, start: StartParameters): KrillKeys {
  const { paths, adminToken, secrets, users = {}, secondsBetweenSerials } = start;
  const { logLevel, messages } = settingsForKrill(settings);
  const { api, publication, provisioning } = messageBytes(settings);
  const deltaSeconds = defaultOf('deltaSeconds', settings);
  const operatorKeys = withStoredUsers(withSecrets(settings.krill.settings ?? {}, secrets), users);
  return {
    post_limit_api: api,
    post_limit_rfc8181: publication,
    post_limit_rfc6492: provisioning,
    rrdp_delta_interval_min_seconds: secondsBetweenSerials,
    ...(deltaSeconds !== null && {
      rrdp_delta_files_min_seconds: deltaSeconds,
      rrdp_delta_files_max_seconds: deltaSeconds,
    }),
    ...operatorKeys,
    // The cluster owns the keys from here on, so they override the operator's. `whyClusterOwns` lists them, too.
    data_dir: `${paths.data}/`,
    port: krillPortOf(settings),
    log_type: 'stderr',
    log_level: logLevel,
    pid_file: paths.pid,
    unix_socket: paths.socket,
    service_uri: serviceUriOf(settings),
    admin_token: adminToken,
    bgp_riswhois_enabled: comparesWithBgp(settings),
    ...(messages && {
      rfc8181_log_dir: `${messages}/rfc8181`,
      rfc6492_log_dir: `${messages}/rfc6492`,
    }),
    ...socketRights(operatorKeys['auth_roles']),
    ...testbedKeys(settings),
  };
}

/**
 * Grants admin rights on Krill's socket. The operator's roles replace Krill's "admin", so this then adds a role.
 * Its name is random, so that no login can claim it.
 */
function socketRights(roles: unknown): KrillKeys {
  const role = roles === undefined ? 'admin' : `supervisor-${randomUUID()}`;
  const unix_users = { root: role, krill: role };
  if (roles === undefined) return { unix_users };
  return { unix_users, auth_roles: { ...Object(roles), [role]: { permissions: ['any'] } } };
}

function testbedKeys(settings: ClusterSettings): KrillKeys {
  const { krill, domains } = settings;
  if (krill.mode !== 'testbed') return {};
  const { rrdp, rsync } = repositoryUris(settings);
  return {
    testbed: {
      rrdp_base_uri: rrdp,
      rsync_jail: rsync,
      ta_aia: `rsync://${domains.rsync}/ta/ta.cer`,
      ta_uri: `https://${domains.rrdp}/ta/ta.cer`,
    },
    benchmark: { cas: krill.cas, ca_roas: krill.roas },
  };
}

/** Krill listens on this node's cluster address and on loopback, never on a public address. */
export function krillAddresses({ nodes }: ClusterSettings, addresses: readonly Ip[]): string[] {
  const ownIps = nodes.filter((ip) => addresses.includes(ip));
  if (ownIps.length === 0) throw new Error('no address of this server is in the list of nodes');
  return [...ownIps, '127.0.0.1'];
}

/** What Krill gets beside the variables of its container. */
export const krillEnvironment = ({ proxy, krill }: ClusterSettings) => ({
  // Each thread may check a stranger's password, which takes 8 MiB.
  TOKIO_WORKER_THREADS: String(Math.min(availableParallelism(), 16)),
  // With an arena for each thread, the memory of past messages adds up.
  MALLOC_ARENA_MAX: '4',
  KRILL_REVOCATION_WAIT_SECONDS: String(3600 * revocationWaitHours({ krill })),
  ...proxyEnvironment(proxy),
  ...krill.environment,
  ...loaderEnvironment(krill),
});

/** The longest life of a manifest. A hold ends earlier than that, and afterwards the old key keeps no ROA valid. */
const revocationWaitHours = (settings: Pick<ClusterSettings, 'krill'>): number =>
  krillNumber(settings, 'timing_publish_next_hours', 24) +
  krillNumber(settings, 'timing_publish_next_jitter_hours', 4);

/** Lets the library of an HSM load, although it was made for an older Debian than the image. */
function loaderEnvironment({ files = [], environment = {} }: ClusterSettings['krill']) {
  // From 2.41 on, glibc refuses a library that wants an executable stack.
  const { LD_LIBRARY_PATH: path, GLIBC_TUNABLES = 'glibc.rtld.execstack=2' } = environment;
  return {
    ...(files.length > 0 && { GLIBC_TUNABLES }),
    // The image's own libraries come first: they do not work with older copies of each other.
    ...(path && { LD_LIBRARY_PATH: `/usr/lib/x86_64-linux-gnu:${path}` }),
  };
}

/** The number of objects of a CA beside its ROAs. */
const ownObjects = 3;

/** The minimum of seconds between two serials. A single change is published at once. */
export async function secondsBetweenSerials(
  paths: Pick<KrillPaths, 'data'>,
  krill: KrillSettings,
  permission: Permission,
): Promise<number> {
  const makesTestbed = permission !== 'run' && krill.mode === 'testbed';
  const bytes = makesTestbed
    ? krill.cas * (krill.roas + ownObjects) * usualObjectBytes
    : await snapshotBytes(paths.data);
  return serialSeconds({ krill }, bytes);
}
