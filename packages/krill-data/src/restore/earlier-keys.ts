/** Keys in the krill.conf of Krill 0.9 to 0.15 that Krill 0.16 refuses: renamed ones, then retired ones. */
const renamed = new Map([
  ['bgp_risdumps_v4_uri', 'bgp_riswhois_v4_uri'],
  ['bgp_risdumps_v6_uri', 'bgp_riswhois_v6_uri'],
]);

const retired: readonly (readonly [keys: RegExp, why: string])[] = [
  [/^bgp_(risdumps|api)_enabled$/, 'set krill.bgp instead'],
  [/^bgp_api_/, 'Krill now reads dumps; see bgp_riswhois_v4_uri'],
  [/^retention_/, 'Krill now has rrdp_delta_files_* and rrdp_files_archive'],
  [/^(always_recover_data|data_dir_use_lock|auth_private_attributes)$/, 'Krill no longer has it'],
];

export const currentName = (key: string): string => renamed.get(key) ?? key;

/** Null if this is no retired key. Policies with rules stay, so that `userRisks` refuses them. */
export function whyRetired(key: string, value: unknown): string | null {
  if (key === 'auth_policies' && Array.isArray(value) && value.length === 0) return 'it is empty';
  return retired.find(([keys]) => keys.test(key))?.[1] ?? null;
}

export const switchesBgpOff = ([key, value]: readonly [string, unknown]): boolean =>
  /^bgp_(risdumps|api|riswhois)_enabled$/.test(key) && value === false;
