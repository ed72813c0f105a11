import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../durable.ts';

/** A snapshot or delta that we have put into the RRDP directory. */
interface KnownFile {
  /** SHA-256. Null until the file is placed. */
  readonly hash: string | null;
  readonly size: number;
  /** The number of publish elements in it. Undefined if they were not counted. */
  readonly publishes?: number;
  /** The delta has a path that might be both a file and a directory, judging by its extensions. */
  readonly hasUnusualPath?: true | undefined;
  /** When the served notification stopped naming it, in ms since 1970. Null while it is served. */
  readonly unreferencedSince: number | null;
}

export interface KnownTree {
  /** SHA-256 of the snapshot with the same objects. */
  readonly snapshot: string;
  readonly includesHost: boolean;
  readonly objects: number;
  /** Trees with the same lineage were made from one another by deltas. */
  readonly lineage?: string;
  /** Objects of the snapshot that it lacks (`--rsync-skip-bad`), and the fault of the first. */
  readonly skipped?: { readonly count: number; readonly first: string } | undefined;
}

/**
 * Facts that cannot be read from the served directories. If the state is lost, files are staged and
 * the tree is made again, but the result stays correct.
 */
export interface State {
  readonly files: ReadonlyMap<string, KnownFile>;
  readonly trees: ReadonlyMap<string, KnownTree>;
  /** Trees that are not `current`, with the time when each was replaced, in ms since 1970. */
  readonly oldTrees: ReadonlyMap<string, number>;
  /** Invalid deltas in the source's notification, by SHA-256, each with its fault. */
  readonly refused: ReadonlyMap<string, string>;
}

const emptyState: State = {
  files: new Map(),
  trees: new Map(),
  oldTrees: new Map(),
  refused: new Map(),
};

export function readState(stateDir: string): State {
  try {
    return parseState(JSON.parse(readFileSync(join(stateDir, 'state.json'), 'utf8')));
  } catch {
    return emptyState;
  }
}

export function writeState(stateDir: string, state: State): void {
  const { files, trees, oldTrees, refused } = state;
  const toJson = (_: string, value: unknown) =>
    value instanceof Map ? Object.fromEntries(value) : value;
  const json = JSON.stringify({ format: 1, files, trees, oldTrees, refused }, toJson, 1);
  const content = Buffer.from(`${json}\n`);
  const path = join(stateDir, 'state.json');
  const isSame = existsSync(path) && readFileSync(path).equals(content);
  if (!isSame) replaceFile(path, content);
}

function parseState(json: Record<string, unknown> | null): State {
  if (json?.format !== 1) return emptyState;
  return {
    files: entries(json.files, isKnownFile),
    trees: entries(json.trees, isKnownTree),
    oldTrees: entries(json.oldTrees, isNumber),
    refused: entries(json.refused, isString),
  };
}

const entries = <T>(json: unknown, is: (value: unknown) => value is T): Map<string, T> =>
  new Map(Object.entries(Object(json)).filter((entry): entry is [string, T] => is(entry[1])));

const isString = (value: unknown): value is string => typeof value === 'string';

const isNumber = (value: unknown): value is number => typeof value === 'number';

function isKnownFile(value: unknown): value is KnownFile {
  const { hash, size, publishes = 0, unreferencedSince: since } = Object(value);
  const isHash = hash === null || isString(hash);
  return isHash && isNumber(size) && isNumber(publishes) && (since === null || isNumber(since));
}

function isKnownTree(value: unknown): value is KnownTree {
  const { snapshot, includesHost, objects, lineage = '' } = Object(value);
  const isKnown = isString(snapshot) && typeof includesHost === 'boolean';
  return isKnown && isNumber(objects) && isString(lineage);
}
