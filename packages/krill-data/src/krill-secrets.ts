import { isObject, krillKeyFaults, usageError } from '@krillmanager/core';
import { parse, TomlError } from 'smol-toml';

/** Keys of krill.conf. */
export type KrillKeys = Readonly<Record<string, unknown>>;

/**
 * The keys in the text of `krill.secretsFile`. No message quotes the text.
 * @throws UserError (usage) if it is no TOML, or has keys of the cluster
 */
export function parseKrillSecrets(text: string, file = 'its copy on the volume'): KrillKeys {
  const refusal = (what: string, hint: string) =>
    usageError(`krill.secretsFile: ${file}${what}`, hint);
  let keys: KrillKeys;
  try {
    keys = parse(text);
  } catch (error) {
    const where = error instanceof TomlError ? `:${error.line}:${error.column}` : '';
    throw refusal(`${where} is not valid TOML`, 'write it as in krill.conf, with each table once');
  }
  const [fault] = krillKeyFaults(keys, { maySecrets: true });
  if (fault !== undefined) throw refusal(`: ${fault.path.join('.')} ${fault.what}`, 'remove it');
  const followed = Object.keys(keys).find((key) => /^(timing|post_limit|rrdp)_/.test(key));
  if (followed === undefined) return keys;
  throw refusal(
    `: ${followed} is no secret`,
    'move it to krill.settings, where the cluster sees it',
  );
}

/** Joins tables key by key, and signers by their names. Otherwise the secret value wins. */
export function withSecrets(open: KrillKeys, secret: KrillKeys): KrillKeys {
  const joined = Object.entries(secret).map(([key, value]) => {
    const known = open[key];
    if (isObject(known) && isObject(value)) return [key, withSecrets(known, value)];
    const isSigners = key === 'signers' && Array.isArray(known) && Array.isArray(value);
    return [key, isSigners ? joinSigners(known, value) : value];
  });
  return { ...open, ...Object.fromEntries(joined) };
}

function joinSigners(open: readonly KrillKeys[], secret: readonly KrillKeys[]): KrillKeys[] {
  const namesake = (all: readonly KrillKeys[], { name }: KrillKeys) =>
    all.find((each) => each['name'] === name);
  return [
    ...open.map((signer) => withSecrets(signer, namesake(secret, signer) ?? {})),
    ...secret.filter((signer) => namesake(open, signer) === undefined),
  ];
}

/** The values that no message or report may show. Names of users and signers are not among them. */
export function secretValues(value: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof value !== 'object' || value === null) {
    const isOpen = ['name', 'role', 'type'].includes(path.at(-1) ?? '');
    return isOpen || value === '' ? [] : [String(value)];
  }
  return Object.entries(value).flatMap(([key, each]) => secretValues(each, [...path, key]));
}
