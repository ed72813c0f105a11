import { isObject, krillKeyFaults, usageError } from '@krillmanager/core';
import { parse, TomlError } from 'smol-toml';

/** Keys of krill.conf. */
export type KrillKeys = Readonly<Record<string, unknown>>;

/**
 * The keys in the text of `krill.secretsFile`. No message quotes the text.
 * @throws UserError (usage) if it is not valid TOML, or has keys that the cluster sets
 */
export function parseKrillSecrets(text: string, file = 'its copy on the volume'): KrillKeys {
  const secretsError = (what: string, hint: string) =>
    usageError(`krill.secretsFile: ${file}${what}`, hint);
  let keys: KrillKeys;
  try {
    keys = parse(text);
  } catch (error) {
    const where = error instanceof TomlError ? `:${error.line}:${error.column}` : '';
    throw secretsError(
      `${where} is not valid TOML`,
      'write it as in krill.conf, with each table once',
    );
  }
  const [fault] = krillKeyFaults(keys, { maySecrets: true });
  if (fault !== undefined)
    throw secretsError(`: ${fault.path.join('.')} ${fault.what}`, 'remove it');
  const clusterKey = Object.keys(keys).find((key) => /^(timing|post_limit|rrdp)_/.test(key));
  if (clusterKey === undefined) return keys;
  throw secretsError(
    `: ${clusterKey} is no secret`,
    'move it to krill.settings, where the cluster sees it',
  );
}

/** Joins tables key by key, and signers by their names. Otherwise the secret value wins. */
export function withSecrets(plainKeys: KrillKeys, secretKeys: KrillKeys): KrillKeys {
  const mergedEntries = Object.entries(secretKeys).map(([key, value]) => {
    const publicValue = plainKeys[key];
    if (isObject(publicValue) && isObject(value)) return [key, withSecrets(publicValue, value)];
    const isSigners = key === 'signers' && Array.isArray(publicValue) && Array.isArray(value);
    return [key, isSigners ? joinSigners(publicValue, value) : value];
  });
  return { ...plainKeys, ...Object.fromEntries(mergedEntries) };
}

function joinSigners(
  plainList: readonly KrillKeys[],
  secretList: readonly KrillKeys[],
): KrillKeys[] {
  const findByName = (all: readonly KrillKeys[], { name }: KrillKeys) =>
    all.find((each) => each['name'] === name);
  return [
    ...plainList.map((signer) => withSecrets(signer, findByName(secretList, signer) ?? {})),
    ...secretList.filter((signer) => findByName(plainList, signer) === undefined),
  ];
}

/** The values that no message or report may show. Names of users and signers are not among them. */
export function secretValues(value: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof value !== 'object' || value === null) {
    const isPublic = ['name', 'role', 'type'].includes(path.at(-1) ?? '');
    return isPublic || value === '' ? [] : [String(value)];
  }
  return Object.entries(value).flatMap(([key, each]) => secretValues(each, [...path, key]));
}
