import { isObject } from '../../base/canonical-json.ts';
import { wordsOfList } from '../../base/decode-text.ts';
import type { LocatedError } from './located-errors.ts';
import { nearest } from './nearest.ts';
import { allKeys, type KeyPath, keysWith, nodesAt } from './schema-tree.ts';

/** Lays environment variables and flags over the configuration file. `nodesAt(path)` gives a key's JSON schemas. */

const variablePrefix = 'KRILLMANAGER_';

/** e.g. krill.adminTokenFile: KRILLMANAGER_KRILL_ADMIN_TOKEN_FILE. */
export const variableOf = (key: string): string =>
  variablePrefix +
  key
    .replaceAll(/([a-z])([A-Z])/g, '$1_$2')
    .replaceAll('.', '_')
    .toUpperCase()
    .replace('_MI_B', '_MIB');

export interface Setting {
  readonly path: readonly string[];
  readonly value: unknown;
  /** The source of the value, for messages: a variable or a flag. */
  readonly from: string;
}

/**
 * Values from KRILLMANAGER_<KEY>. A name is a fault if it resembles a known one or is the beginning
 * of one. Other names are ignored.
 */
export function environmentSettings(environment: Readonly<Record<string, string | undefined>>) {
  const names = new Map(settable().map((key) => [variableOf(key), key]));
  const settings = [...names].flatMap(([name, key]): Setting[] => {
    const text = environment[name];
    const path = key.split('.');
    return text === undefined ? [] : [{ path, value: readAs(text, path), from: name }];
  });
  const faults = Object.keys(environment)
    .filter((name) => name.startsWith(variablePrefix) && !names.has(name))
    .flatMap((name) => misspelled(name, [...names.keys()]));
  return { settings, faults };
}

function misspelled(name: string, known: readonly string[]): readonly LocatedError[] {
  const where = `${name}:`;
  const option = optionReplacements[name];
  if (option !== undefined) return [{ where, what: `is not a variable; use ${option}` }];
  const below = known.filter((each) => each.startsWith(`${name}_`));
  if (below.length > 0) return [{ where, what: `takes no value; use ${below.join(', ')}` }];
  const suggestion = nearest(withoutPrefix(name), known.map(withoutPrefix));
  return suggestion === null
    ? []
    : [{ where, what: `did you mean ${variablePrefix}${suggestion}?` }];
}

/** Options without a variable of their own, because they stand for a key. */
const optionReplacements: Readonly<Record<string, string>> = {
  KRILLMANAGER_SLAVE_IPS: 'KRILLMANAGER_NODES, which lists this server too',
  KRILLMANAGER_PRIVATE: 'KRILLMANAGER_TLS_MODE=private',
};

const withoutPrefix = (name: string): string => name.slice(variablePrefix.length);

/** Keys that hold a value, not only other keys. */
const settable = (): readonly string[] =>
  allKeys().filter((key) => nodesAt(key.split('.')).some(({ type }) => type !== 'object'));

/**
 * Converts a text to the type that its key expects. YAML alone reads the handle `64500` as a
 * number, and the port `"8080"` as a text.
 */
function readAs(text: string, path: KeyPath): unknown {
  const nodes = nodesAt(path);
  const types = nodes.map(({ type }) => type);
  const numbers = types.includes('integer') || nodes.some(({ enum: some }) => some?.some(isNumber));
  if (numbers && /\d/.test(text) && !Number.isNaN(Number(text))) return Number(text);
  if (types.includes('boolean') && /^(true|yes|on)$/i.test(text)) return true;
  if (types.includes('boolean') && /^(false|no|off)$/i.test(text)) return false;
  const isSingleString = types.includes('string') && listOf(text).length <= 1;
  if (types.includes('array') && !isSingleString) return listOf(text);
  return text;
}

/** Applies `readAs` to every text in a value, and drops sections that have no keys. */
export function readAllAs(value: unknown, path: KeyPath): unknown {
  if (typeof value === 'string') return readAs(value, path);
  if (Array.isArray(value)) return value.map((each, at) => readAllAs(each, [...path, at]));
  if (!isObject(value)) return value;
  const read = Object.entries(value)
    .filter(([key, each]) => each !== null || !isSection([...path, key]))
    .map(([key, each]) => [key, readAllAs(each, [...path, key])]);
  return Object.fromEntries(read);
}

/**
 * A template may leave a section without keys, which then has its defaults. An empty value is still
 * refused: an unset variable must not open `access.krill` to everybody.
 */
function isSection(path: KeyPath): boolean {
  const nodes = nodesAt(path);
  return nodes.length > 0 && nodes.every(({ type }) => type === 'object');
}

const isNumber = (value: unknown): boolean => typeof value === 'number';

const listOf = (text: string): readonly string[] => (text.trim() === '' ? [] : wordsOfList(text));

type Keys = Record<string, unknown>;

/** Applies the settings to the document. A document that is no map stays as it is, so that the schema reports it. */
export function overlay(document: unknown, settings: readonly Setting[]): unknown {
  if (settings.length === 0 || (document !== null && !isObject(document))) return document;
  return settings.reduce<Keys>(
    (keys, { path, value }) => put(forNewMode(keys, path, value), path, value),
    document ?? {},
  );
}

function put(keys: Keys, [key = '', ...rest]: readonly string[], value: unknown): Keys {
  if (rest.length === 0) return { ...keys, [key]: value };
  return { ...keys, [key]: put(mapOf(key, keys[key]), rest, value) };
}

/** If the mode changes, the document's keys that the new mode does not know are removed. */
function forNewMode(keys: Keys, [map = '', key]: readonly string[], mode: unknown): Keys {
  const below = keys[map];
  if (key !== 'mode' || !isObject(below) || below['mode'] === mode) return keys;
  const known = keysWith(mode, nodesAt([map]));
  // If the mode does not exist, only the mode is reported.
  if (known.length === 0) return { ...keys, [map]: {} };
  return {
    ...keys,
    [map]: Object.fromEntries(Object.entries(below).filter(([name]) => known.includes(name))),
  };
}

/** One name for all domains becomes three, so that a setting can change one of them. */
function mapOf(key: string, value: unknown): Keys {
  if (key === 'domains' && typeof value === 'string') {
    return { krill: value, rrdp: value, rsync: value };
  }
  return isObject(value) ? value : {};
}
