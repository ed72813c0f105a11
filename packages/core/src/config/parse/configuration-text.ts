import { Document, isCollection, isMap, isScalar, parseDocument, YAMLMap } from 'yaml';
import { isObject, isSameJson } from '../../base/canonical-json.ts';
import { wrapText } from '../../base/wrap-text.ts';
import type { Configuration } from '../schema.ts';
import { parseConfiguration } from './parse-configuration.ts';
import { nodesAt } from './schema-tree.ts';

const header = `# "krillmanager init" applies this file.
# All keys: /opt/krillmanager/current/docs/configuration.md
`;

/**
 * Writes a configuration as a file for people. A new file has the keys that every cluster should
 * name, and those that differ from their defaults, each with a comment.
 * @param before a valid file: its comments, order and unchanged keys stay
 */
export function configurationText(wanted: Configuration, before: string | null = null): string {
  const document = before === null ? new Document({}) : parseDocument(before);
  const current: Values = before === null ? new Map() : valuesOf(parse(before));
  const values = valuesOf(wanted);
  const removedKeys = [...current.keys()].filter((key) => !values.has(key));
  const changed = [...values].filter(([key, value]) => {
    const currentValue = current.get(key) ?? (isAlwaysNamed(key) ? undefined : usualValue(key));
    return !isSameJson(value, currentValue);
  });
  if (before !== null && removedKeys.length + changed.length === 0) return before;
  // A key that only had its default is not in the file, and its section may be missing, too.
  for (const path of removedKeys.map((key) => key.split('.')))
    if (document.hasIn(path)) document.deleteIn(path);
  for (const [key, value] of changed) put(document, key.split('.'), value);
  const text = document.toString({ lineWidth: 0 });
  return before === null ? `${header}${text}` : text;
}

const parse = (text: string): Configuration =>
  parseConfiguration({ file: { name: 'the configuration', text } });

type Values = ReadonlyMap<string, unknown>;

/** Every key with its value, e.g. "log.level". `domains` counts as one key, because it may be a single name. */
function valuesOf({ domains, ...sections }: Configuration): Values {
  const { krill, rrdp, rsync } = domains;
  const hasOneDomain = krill === rrdp && krill === rsync;
  const values = new Map<string, unknown>([['domains', hasOneDomain ? krill : domains]]);
  for (const [name, section] of Object.entries(sections)) {
    if (!isObject(section)) values.set(name, section);
    else for (const [key, value] of Object.entries(section)) values.set(`${name}.${key}`, value);
  }
  return new Map([...values].filter(([, value]) => value !== undefined));
}

/** Every file names these keys, even with their defaults. */
const isAlwaysNamed = (key: string): boolean =>
  ['domains', 'krill.mode', 'krill.ca', 'tls.mode'].includes(key);

/** Parsed at its first use, because that takes longer than the start of a command. */
let minimalValues: ReturnType<typeof valuesOf> | undefined;

function usualValue(key: string): unknown {
  minimalValues ??= valuesOf(parse('{ domains: example.net, tls: { mode: private } }'));
  return (
    minimalValues.get(key) ??
    nodesAt(key.split('.')).find((node) => node.default !== undefined)?.default
  );
}

/** Sets a value in the YAML document. Existing nodes are changed in place, so that their comments stay. */
function put(document: Document, path: readonly string[], value: unknown): void {
  const parent = path.slice(0, -1);
  const isSection = isObject(value);
  // Create the parent map if it is missing, or if it was a single value, as `domains` may be.
  if (parent.length > 0 && !isMap(document.getIn(parent, true))) put(document, parent, {});
  const current = document.getIn(path, true);
  if (isScalar(current) && !isSection && !Array.isArray(value)) current.value = value;
  else if (!isSection || !isMap(current)) add(document, path, isSection ? {} : value);
  if (!isSection) return;
  // In a nested map, delete the keys that the value lacks. `configurationText` does that for the sections.
  const keys = isMap(current) && path.length > 1 ? current.items.map(({ key }) => String(key)) : [];
  for (const key of keys.filter((each) => !(each in value))) document.deleteIn([...path, key]);
  for (const [key, each] of Object.entries(value)) put(document, [...path, key], each);
}

/** A new key has its purpose as a comment. A new section has an empty line before it. */
function add(document: Document, path: readonly string[], value: unknown): void {
  const map = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  if (!(map instanceof YAMLMap)) return;
  const before = map.get(path.at(-1), true);
  const isNewKey = before === undefined;
  const flow = isCollection(before) && before.flow === true;
  map.set(path.at(-1), document.createNode(value, { flow }));
  const mapEntry = map.items.find(({ key }) => String(key) === path.at(-1));
  if (!isNewKey || map.flow || mapEntry === undefined) return;
  const key = document.createNode(path.at(-1));
  const purpose = nodesAt(path).find(({ description }) => description)?.description;
  if (purpose !== undefined && !isObject(value)) key.commentBefore = commentOf(purpose);
  key.spaceBefore = path.length === 1;
  mapEntry.key = key;
}

const commentWidth = 74;

const commentOf = (purpose: string): string =>
  wrapText(purpose.replaceAll('`', ''), commentWidth).replaceAll(/^/gm, ' ');
