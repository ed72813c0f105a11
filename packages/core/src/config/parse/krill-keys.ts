import { isObject } from '../../base/canonical-json.ts';
import type { KeyPath, SettingError } from './schema-tree.ts';

/** The keys of Krill's own krill.conf that the cluster sets itself, each with the reason that the operator is told. */
const reasons: readonly (readonly [keys: string, reason: string])[] = [
  [
    'ip port https_mode tls_keys_dir',
    'NGINX finds and verifies Krill by it; see "ports" and "tls"',
  ],
  ['storage_uri data_dir repo_dir', "Krill's data lies on the volume, so that it can fail over"],
  ['unix_socket unix_socket_enabled unix_users pid_file', "Krill's supervisor needs it"],
  ['service_uri', 'set domains.krill instead'],
  ['admin_token auth_token', 'set krill.adminTokenFile instead'],
  ['log_level', 'set log.level instead'],
  ['log_type log_file syslog_facility', '"krillmanager logs krill" reads the log from Docker'],
  ['rfc8181_log_dir rfc6492_log_dir', 'set log.remote instead'],
  ['bgp_riswhois_enabled', 'set krill.bgp instead'],
  ['testbed benchmark', 'set krill.mode: testbed instead'],
];

/** Why the cluster sets this top-level key of krill.conf itself; null if the operator may set it. */
export const whyClusterOwns = (key: string): string | null =>
  reasons.find(([keys]) => keys.split(' ').includes(key))?.[1] ?? null;

/** Whether the value at this path of krill.conf belongs in `krill.secretsFile`. */
export function isKrillSecret(path: KeyPath): boolean {
  const [table, second, third] = path;
  if (table === 'auth_users') return third === 'password_hash' || third === 'salt';
  if (table === 'signers') return third === 'user_pin' || third === 'password';
  return table === 'auth_openidconnect' && second === 'client_secret';
}

/**
 * Finds the keys of krill.conf that the cluster refuses. Krill itself validates the others. No fault quotes a value.
 * @param maySecrets whether secrets are allowed, as they are in `krill.secretsFile`
 */
export function krillKeyFaults(keys: object, { maySecrets = false } = {}): readonly SettingError[] {
  const faultsIn = (value: unknown, path: KeyPath): readonly SettingError[] => {
    const what = faultAt(path, value) ?? (!maySecrets && isKrillSecret(path) ? secret : null);
    if (what !== null) return [{ path, atKey: true, what }];
    if (Array.isArray(value)) return value.flatMap((each, at) => faultsIn(each, [...path, at]));
    if (!isObject(value)) return [];
    return Object.entries(value).flatMap(([key, each]) => faultsIn(each, [...path, key]));
  };
  return faultsIn(keys, []);
}

const secret = 'is a secret: put it into the file that krill.secretsFile names';

function faultAt(path: KeyPath, value: unknown): string | null {
  const ownerReason = path.length === 1 ? whyClusterOwns(String(path[0])) : null;
  if (ownerReason !== null) return `belongs to the cluster: ${ownerReason}`;
  if (path[0] === 'signers' && path[2] === 'keys_storage_uri') {
    return 'belongs to the cluster: keys in another place would not move with Krill';
  }
  if (value === null) return 'has no value: give one, or remove the key';
  const isRounded = typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER);
  return isRounded ? 'is too large for a number: put it in quotes' : null;
}
