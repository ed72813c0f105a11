import { z } from 'zod';
import { configurationSchema } from '../schema.ts';

/** The part of JSON Schema that zod writes and this package reads. */
export interface SchemaNode {
  readonly type?: string;
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[];
  readonly anyOf?: readonly SchemaNode[];
  readonly oneOf?: readonly SchemaNode[];
  readonly items?: SchemaNode;
}

let schema: SchemaNode | undefined;

/** JSON Schema (2020-12) of the configuration file. It is made when it is first needed. */
export function configurationJsonSchema(): SchemaNode {
  schema ??= z.toJSONSchema(configurationSchema, { io: 'input' }) as SchemaNode;
  return schema;
}

const alternatives = (node: SchemaNode): readonly SchemaNode[] =>
  (node.anyOf ?? node.oneOf ?? [node]).flatMap((each) =>
    each === node ? [node] : alternatives(each),
  );

export type KeyPath = readonly PropertyKey[];

/** All schemas that apply at a path, one for each alternative of a union. */
export function nodesAt(path: KeyPath, root = configurationJsonSchema()): readonly SchemaNode[] {
  const [key, ...rest] = path;
  if (key === undefined) return alternatives(root);
  const below = alternatives(root).flatMap(({ properties, items }) =>
    typeof key === 'number' ? (items ?? []) : (properties?.[String(key)] ?? []),
  );
  return below.flatMap((node) => nodesAt(rest, node));
}

/** Every key below a map, in the order of the schema, each once. */
export const keysBelow = (path: KeyPath): readonly string[] => [
  ...new Set(nodesAt(path).flatMap(({ properties = {} }) => Object.keys(properties))),
];

/** The paths of all keys, e.g. "krill.mode". A map comes before its keys. */
export function allKeys(path: readonly string[] = []): readonly string[] {
  return keysBelow(path).flatMap((key) => {
    const here = [...path, key];
    return [here.join('.'), ...allKeys(here)];
  });
}

/** The keys of a map that holds different keys in each mode, for one mode. */
export const keysWith = (mode: unknown, nodes: readonly SchemaNode[]): readonly string[] =>
  nodes
    .filter(({ properties }) => (properties?.['mode']?.const ?? mode) === mode)
    .flatMap(({ properties = {} }) => Object.keys(properties));

/** What a key accepts, in words, e.g. `a whole number from 1 to 1000`. */
export function expected(nodes: readonly SchemaNode[]): string {
  const values = nodes.flatMap(({ const: only, enum: some }) => some ?? (only ? [only] : []));
  if (values.length > 0) return choice([...new Set(values)].map((value) => JSON.stringify(value)));
  return choice([...new Set(nodes.map(kind))]);
}

function kind({ title, type, minimum, maximum }: SchemaNode): string {
  if (title !== undefined) return title;
  if (type === 'integer') return `a whole number from ${minimum} to ${maximum}`;
  if (type === 'boolean') return 'true or false';
  return type === 'object' ? 'a map of keys' : `a ${type}`;
}

const choice = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;

export interface SettingError {
  readonly path: KeyPath;
  /** The key itself is wrong, not its value. */
  readonly atKey: boolean;
  readonly what: string;
}
