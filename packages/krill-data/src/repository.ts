import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { mebibyte, type RepositoryUris } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { z } from 'zod';
import { layout } from './layout.ts';
import { parseStored } from './stored-json.ts';

/** What Krill's publication server has for each publisher, by URI. */
type Publishers = Map<string, Set<string>>;

const uriList = z.array(z.object({ uri: z.string() }));
const publisher = z.string();

const change = z.discriminatedUnion('type', [
  z.object({ type: z.literal('publisher_removed'), publisher }),
  z.object({
    type: z.literal('rrdp_delta_staged'),
    publisher,
    delta: z.object({ publishes: uriList, withdraws: uriList }),
  }),
  z.object({ type: z.enum(['session_reset', 'publisher_added', 'rrdp_updated']) }),
]);
type Change = z.infer<typeof change>;

const changeFile = z.object({ changes: z.array(change) });

const byPublisher = <T extends z.ZodType>(each: T) =>
  z.record(publisher, z.record(z.string(), each));

const snapshotFile = z.object({
  revision: z.int(),
  rsync: z.object({ base_uri: z.string() }),
  rrdp: z.object({
    rrdp_base_uri: z.string(),
    session: z.guid(),
    snapshot: z.object({ publishers_current_objects: byPublisher(z.unknown()) }),
    staged_elements: byPublisher(z.object({})).optional(),
  }),
});

export interface Repository extends RepositoryUris {
  /** The URIs of all published objects. */
  readonly objects: ReadonlySet<string>;
  /** The same by publisher. */
  readonly publishers: ReadonlyMap<string, ReadonlySet<string>>;
}

/**
 * Krill's own repository, as its data directory records it: the last stored state, and the changes
 * since. Null if Krill publishes elsewhere.
 * @throws UnknownData
 */
export async function readRepository(data: string): Promise<Repository | null> {
  const directory = join(data, layout.repository);
  const read = async <T>(name: string, schema: z.ZodType<T>): Promise<T> =>
    parseStored(
      await readWithoutObjects(join(directory, name)),
      schema,
      join(layout.repository, name),
    );
  const names = new Set(await orWhenMissing([], readdir(directory)));
  if (!names.has('snapshot.json')) return null;
  const { revision, rrdp, rsync } = await read('snapshot.json', snapshotFile);
  const publishers: Publishers = new Map(
    Object.entries(rrdp.snapshot.publishers_current_objects).map(([publisher, objects]) => [
      publisher,
      new Set(Object.keys(objects)),
    ]),
  );
  for (const [publisher, elements] of Object.entries(rrdp.staged_elements ?? {})) {
    const uris = publishers.getOrInsert(publisher, new Set());
    for (const [uri, element] of Object.entries(elements)) {
      if ('Withdraw' in element) uris.delete(uri);
      else uris.add(uri);
    }
  }
  for (let at = revision; names.has(`wal-${at}.json`); at += 1) {
    const { changes } = await read(`wal-${at}.json`, changeFile);
    for (const change of changes) apply(publishers, change);
  }
  return {
    objects: new Set([...publishers.values()].flatMap((objects) => [...objects])),
    publishers,
    rrdp: rrdp.rrdp_base_uri,
    rsync: rsync.base_uri,
  };
}

/** Also works on the data of an earlier Krill. Null if it has no repository. */
export async function readRepositoryUris(data: string): Promise<RepositoryUris | null> {
  const directory = join(data, layout.publishers);
  for (const name of await orWhenMissing([], readdir(directory))) {
    const text = await readText(join(directory, name));
    const [, rrdp] = /"rrdp_base_uri":\s*"([^"]+)"/.exec(text) ?? [];
    const [, rsync] = /"rsync_jail":\s*"([^"]+)"/.exec(text) ?? [];
    if (rrdp !== undefined && rsync !== undefined) return { rrdp, rsync };
  }
  return null;
}

/** Whether both stores of a publication server have files. Krill starts without them, too. */
export async function hasRepository(data: string): Promise<boolean> {
  const stores = [layout.publishers, layout.repository].map((store) =>
    orWhenMissing([], readdir(join(data, store))),
  );
  return (await Promise.all(stores)).every((names) => names.length > 0);
}

/** No publisher has a longer name, so a longer string of Base64 characters is an object. */
const maxNameLength = 512;

/**
 * Leaves out the objects' content, which is Base64. With 100,000 objects and their deltas, the whole
 * file can be longer than a string may be.
 */
export async function readWithoutObjects(file: string): Promise<string> {
  const parts: Buffer[] = [];
  const chunks: AsyncIterable<string> = createReadStream(file, {
    encoding: 'utf8',
    highWaterMark: mebibyte,
  });
  for await (const chunk of chunks) {
    const strippedChunk = chunk.replaceAll(/"[A-Za-z\d+/=]+"/g, (text) =>
      text.length > maxNameLength ? '""' : text,
    );
    parts.push(Buffer.from(strippedChunk));
  }
  return Buffer.concat(parts).toString('utf8');
}

function apply(publishers: Publishers, change: Change): void {
  if (change.type === 'publisher_removed') publishers.delete(change.publisher);
  if (change.type !== 'rrdp_delta_staged') return;
  const uris = publishers.getOrInsert(change.publisher, new Set());
  for (const { uri } of change.delta.withdraws) uris.delete(uri);
  for (const { uri } of change.delta.publishes) uris.add(uri);
}
