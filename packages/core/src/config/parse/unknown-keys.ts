import { canonicalJson, isObject } from '../../base/canonical-json.ts';
import { servicesOf } from '../service-settings.ts';
import type { ClusterSettings } from '../settings.ts';
import { nodesAt, type SchemaNode } from './schema-tree.ts';

/** Compares the settings with the JSON Schema of another release, before an upgrade or a rollback to it. */

type Path = readonly string[];

interface Mismatch {
  readonly path: Path;
  readonly value: unknown;
  /** The release knows the key, but does not allow this value. */
  readonly isChoice: boolean;
}

/** The keys and values that the schemas in `nodes` do not allow. A map with a `mode` has only that mode's keys. */
function unknownIn(value: unknown, path: Path, nodes: readonly SchemaNode[]): readonly Mismatch[] {
  if (nodes.length === 0) return [{ path, value, isChoice: false }];
  const maps = nodes.filter(({ properties }) => properties !== undefined);
  if (!isObject(value) || maps.length === 0) {
    return nodes.some((node) => allowsValue(node, value)) ? [] : [{ path, value, isChoice: true }];
  }
  const mapsOfMode = maps.filter(({ properties }) =>
    allowsValue(properties?.['mode'], value['mode']),
  );
  return Object.entries(value).flatMap(([key, each]) => {
    const children = (mapsOfMode.length > 0 ? mapsOfMode : maps).flatMap((map) =>
      nodesAt([key], map),
    );
    return unknownIn(each, [...path, key], children);
  });
}

const allowsValue = (node: SchemaNode | undefined, value: unknown): boolean =>
  (node?.enum ?? [node?.const ?? value]).includes(value);

/** The keys at or below a path that have an effect. A switch without a default is off. */
function keysInUse(value: unknown, path: Path): readonly string[] {
  const nodes = nodesAt(path);
  if (isObject(value) && nodes.some(({ properties }) => properties !== undefined)) {
    return Object.entries(value).flatMap(([key, each]) => keysInUse(each, [...path, key]));
  }
  const defaultValue = nodes.find((node) => node.default !== undefined)?.default;
  const neutralValues =
    defaultValue === undefined ? [undefined, false, '', [], {}] : [defaultValue];
  return neutralValues.map(canonicalJson).includes(canonicalJson(value)) ? [] : [path.join('.')];
}

/**
 * The settings that another release would ignore, and that differ from their defaults. A new key needs no entry here.
 * @param schema what its `config schema` prints
 */
export function ignoredSettings(settings: ClusterSettings, schema: SchemaNode): readonly string[] {
  return unknownIn(servicesOf(settings), [], [schema]).flatMap(({ path, value, isChoice }) =>
    isChoice ? [`${path.join('.')}: ${value}`] : keysInUse(value, path),
  );
}

/** The settings without the keys that another release does not know. Its `edit` would refuse them. */
export function knownSettings(settings: ClusterSettings, schema: SchemaNode): ClusterSettings {
  const unknownKeys = unknownIn(servicesOf(settings), [], [schema]).filter(
    ({ isChoice }) => !isChoice,
  );
  const copy = JSON.parse(JSON.stringify(settings));
  for (const { path } of unknownKeys) {
    const map = path.slice(0, -1).reduce((parent, key) => parent[key], copy);
    Reflect.deleteProperty(map, path.at(-1) ?? '');
  }
  return copy;
}
