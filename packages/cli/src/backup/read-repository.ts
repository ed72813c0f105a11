import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';

/** What Krill's publication server has for each publisher, by URI. */
type Publishers = Map<string, Set<string>>;
type Named = { readonly uri: string };

/** A change of the repository, as Krill 0.16 stores it. */
type Change =
  | { readonly type: 'publisher_removed'; readonly publisher: string }
  | {
      readonly type: 'rrdp_delta_staged';
      readonly publisher: string;
      readonly delta: {
        readonly publishes: readonly Named[];
        readonly withdraws: readonly Named[];
      };
    }
  | { readonly type: 'session_reset' | 'publisher_added' | 'rrdp_updated' };

interface Stored {
  readonly revision: number;
  readonly rsync: { readonly base_uri: string };
  readonly rrdp: {
    readonly rrdp_base_uri: string;
    readonly snapshot: { readonly publishers_current_objects: Record<string, object> };
    readonly staged_elements?: Record<string, Record<string, object>>;
  };
}

export interface Repository {
  /** The URIs of all published objects. */
  readonly objects: ReadonlySet<string>;
  /** The base URIs of the repository, which every certificate contains. */
  readonly rrdp: string;
  readonly rsync: string;
}

/**
 * Krill's own repository, as its data directory records it: the last stored state, and the changes
 * since. Null if Krill publishes elsewhere.
 */
export async function readRepository(data: string): Promise<Repository | null> {
  const directory = join(data, 'pubd_objects', '0');
  const read = async <T>(name: string): Promise<T> =>
    JSON.parse(await readWithoutObjects(join(directory, name)));
  const names = new Set(await orWhenMissing([], readdir(directory)));
  if (!names.has('snapshot.json')) return null;
  const { revision, rrdp, rsync } = await read<Stored>('snapshot.json');
  const publishers: Publishers = new Map(
    Object.entries(rrdp.snapshot.publishers_current_objects).map(([publisher, objects]) => [
      publisher,
      new Set(Object.keys(objects)),
    ]),
  );
  for (const [publisher, staged] of Object.entries(rrdp.staged_elements ?? {})) {
    const of = objectsOf(publishers, publisher);
    for (const [uri, element] of Object.entries(staged)) {
      if ('Withdraw' in element) of.delete(uri);
      else of.add(uri);
    }
  }
  for (let at = revision; names.has(`wal-${at}.json`); at += 1) {
    const { changes } = await read<{ changes: readonly Change[] }>(`wal-${at}.json`);
    for (const change of changes) apply(publishers, change);
  }
  return {
    objects: new Set([...publishers.values()].flatMap((objects) => [...objects])),
    rrdp: rrdp.rrdp_base_uri,
    rsync: rsync.base_uri,
  };
}

/** No publisher has a longer name. */
const longestName = 512;

/**
 * Leaves out the objects' content, which is Base64. With 100,000 objects and their deltas, the whole
 * file can be longer than a string may be.
 */
async function readWithoutObjects(file: string): Promise<string> {
  const parts: Buffer[] = [];
  const chunks: AsyncIterable<string> = createReadStream(file, {
    encoding: 'utf8',
    highWaterMark: 2 ** 20,
  });
  for await (const chunk of chunks) {
    const short = chunk.replaceAll(/"[A-Za-z\d+/=]+"/g, (text) =>
      text.length > longestName ? '""' : text,
    );
    parts.push(Buffer.from(short));
  }
  return Buffer.concat(parts).toString('utf8');
}

function apply(publishers: Publishers, change: Change): void {
  if (change.type === 'publisher_removed') publishers.delete(change.publisher);
  if (change.type !== 'rrdp_delta_staged') return;
  const of = objectsOf(publishers, change.publisher);
  for (const { uri } of change.delta.withdraws) of.delete(uri);
  for (const { uri } of change.delta.publishes) of.add(uri);
}

function objectsOf(publishers: Publishers, publisher: string): Set<string> {
  const found = publishers.get(publisher) ?? new Set();
  publishers.set(publisher, found);
  return found;
}
