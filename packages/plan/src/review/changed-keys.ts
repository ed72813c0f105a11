/** Compares two sets of settings key by key. Invariant: no value that may be a secret is in the result. */

import { type ClusterSettings, isSameJson } from '@krillmanager/core';

export interface ChangedKey {
  /** As in the configuration file, e.g. "log.level". */
  readonly key: string;
  /** Null: the key is not set. */
  readonly old: unknown;
  readonly new: unknown;
}

type Settings = Omit<ClusterSettings, 'release'>;

export function changedKeys(before: Settings, after: Settings): readonly ChangedKey[] {
  const [oldValues, newValues] = [valuesByKey(before), valuesByKey(after)];
  return [...new Set([...newValues.keys(), ...oldValues.keys()])]
    .toSorted()
    .map((key) => ({ key, old: oldValues.get(key) ?? null, new: newValues.get(key) ?? null }))
    .filter((change) => !isSameJson(change.old, change.new))
    .map(hideSecret);
}

/** The restart counters are not a setting, and the order of the nodes depends on who runs the command. */
const valuesByKey = ({ restarts: _, nodes, ...settings }: Settings) =>
  new Map(flatten({ ...settings, nodes: nodes.toSorted() }, []));

/** A list of plain values is one value. A list of tables, such as Krill's signers, has numbered keys. */
function flatten(value: unknown, path: readonly string[]): readonly (readonly [string, unknown])[] {
  const isTable = Array.isArray(value) ? value.some(isObject) : isObject(value);
  if (!isTable) return [[path.join('.'), value]];
  return Object.entries(value as object).flatMap(([key, each]) => flatten(each, [...path, key]));
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;

/** The schema keeps known secrets out. But these keys are free-form, and an HSM's library may want its PIN there. */
const mayBeSecret =
  /^krill\.environment\.|^krill\.settings\..*(?:secret|token|password|salt|pin)[^.]*$/i;

function hideSecret(change: ChangedKey): ChangedKey {
  // `originAuthorities` is not secret, but too long to show: it has whole certificates in PEM.
  if (!mayBeSecret.test(change.key) && change.key !== 'originAuthorities') return change;
  const hide = (value: unknown) => (value === null ? null : '[hidden]');
  return { key: change.key, old: hide(change.old), new: hide(change.new) };
}
