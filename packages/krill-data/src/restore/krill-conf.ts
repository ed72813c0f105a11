import { isKrillSecret, translateUsers, usageError, whyClusterOwns } from '@krillmanager/core';
import { parse, stringify, TomlError } from 'smol-toml';
import { currentName, switchesBgpOff, whyRetired } from './earlier-keys.ts';

type Table = Record<string, unknown>;

/** The krill.conf of a standalone Krill, converted into the settings of a cluster. */
export interface KrillConf {
  /** For `krill.settings`. */
  readonly settings: Readonly<Table>;
  /** The text of `krill.secretsFile`; null without secrets. */
  readonly secrets: string | null;
  /** For `krill.files`: the paths in the signers' settings, such as the library of an HSM. */
  readonly files: readonly string[];
  readonly token: string | null;
  readonly isBgpOff: boolean;
  /** The users whose `inc_cas` has become a role, with this role. */
  readonly translated: ReadonlyMap<string, string>;
  /** The host of `service_uri`. */
  readonly name: string | null;
  /** The keys that are not migrated, each with the reason. */
  readonly left: readonly (readonly [key: string, why: string])[];
}

const tokenKeys = ['admin_token', 'auth_token'];

/** No message quotes the text. @throws UserError (usage) */
export function readKrillConf(text: string, file: string): KrillConf {
  const { keys, translated } = translateUsers(parseToml(text, file));
  const rawToken = tokenKeys.map((key) => keys[key]).find((each) => typeof each === 'string');
  // At least 16 printable ASCII characters, without space, double quote and backslash.
  const token = rawToken !== undefined && /^[!#-[\]-~]{16,}$/.test(rawToken) ? rawToken : null;
  const entries = Object.entries(keys);
  const whyNoSetting = (key: string) => whyClusterOwns(key) ?? whyRetired(key, keys[key]);
  const left = entries
    .filter((entry) => !switchesBgpOff(entry))
    .flatMap(([key]) => {
      const why = tokenKeys.includes(key) ? (token === null ? weakToken : null) : whyNoSetting(key);
      return why === null ? [] : [[key, why] as const];
    });
  const takenEntries = entries
    .filter(([key]) => whyNoSetting(key) === null)
    .map(([key, value]) => [currentName(key), value]);
  const [open, secret] = split(Object.fromEntries(takenEntries), []) as [Table, Table | undefined];
  const signers: readonly Table[] = Array.isArray(open['signers']) ? open['signers'] : [];
  const withKeyStore = signers.filter((signer) => 'keys_storage_uri' in signer);
  for (const signer of withKeyStore) Reflect.deleteProperty(signer, 'keys_storage_uri');
  return {
    settings: open,
    secrets: secret === undefined ? null : stringify(secret),
    files: signers
      .flatMap((signer) => Object.entries(signer))
      .flatMap(([key, path]) => (key.endsWith('_path') ? [String(path)] : [])),
    token,
    isBgpOff: entries.some(switchesBgpOff),
    translated,
    name: URL.parse(String(keys['service_uri']))?.hostname ?? null,
    left: [...left, ...withKeyStore.map(() => ['signers.keys_storage_uri', ownKeys] as const)],
  };
}

const weakToken =
  'the cluster keeps its own token, because a token needs 16 printable characters, without space, " and \\';
const ownKeys = "Krill's keys are in its data directory; copy them to the directory keys there";

function parseToml(text: string, file: string): Table {
  try {
    return parse(text);
  } catch (error) {
    const where = error instanceof TomlError ? `:${error.line}:${error.column}` : '';
    throw usageError(`${file}${where} is not valid TOML`, 'name the file that Krill has used');
  }
}

/** Splits a value into its public part and its secret part. A part is undefined if it is empty. */
function split(value: unknown, path: readonly (string | number)[]): readonly [unknown, unknown] {
  if (isKrillSecret(path)) return [undefined, value];
  if (Array.isArray(value)) {
    const parts = value.map((each, at) => split(each, [...path, at]));
    // The secret part repeats the signer's name, by which the two parts are joined later.
    const secrets = parts.flatMap(([open, secret]) =>
      secret === undefined ? [] : [{ name: Object(open).name, ...Object(secret) }],
    );
    return [parts.map(([open]) => open), secrets.length > 0 ? secrets : undefined];
  }
  if (typeof value !== 'object' || value === null || value instanceof Date)
    return [value, undefined];
  const parts = Object.entries(value).map(
    ([key, each]) => [key, split(each, [...path, key])] as const,
  );
  const tableOf = (at: 0 | 1) =>
    Object.fromEntries(
      parts.map(([key, both]) => [key, both[at]]).filter(([, each]) => each !== undefined),
    );
  return [tableOf(0), Object.keys(tableOf(1)).length > 0 ? tableOf(1) : undefined];
}
