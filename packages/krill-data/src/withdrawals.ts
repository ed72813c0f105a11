import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { z } from 'zod';
import { layout } from './layout.ts';
import { readWithoutObjects } from './repository.ts';
import { readStored } from './stored-json.ts';

const replacedObjects = z.array(z.object({ uri: z.string(), hash: z.string() }));
const changeFile = z.object({
  summary: z.string(),
  changes: z.array(
    z.object({
      delta: z.object({ updates: replacedObjects, withdraws: replacedObjects }).optional(),
    }),
  ),
});

/**
 * Finds the objects that their publishers have withdrawn or replaced by RFC 8181, and that no
 * administrator has deleted since. Krill's own CAs count as publishers, too. Krill forgets its changes
 * once a day, so older ones are not found.
 * @param hashByUri the SHA-256 of the former objects
 * @returns the publisher of each such object, by URI
 * @throws UnknownData
 */
export async function findWithdrawals(
  data: string,
  hashByUri: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, string>> {
  const publisherByUri = new Map<string, string>();
  const undecided = new Set(hashByUri.keys());
  for await (const { uri, hash, sender } of newestReplacements(data)) {
    if (sender === undefined) undecided.delete(uri);
    else if (hash === hashByUri.get(uri) && undecided.delete(uri)) publisherByUri.set(uri, sender);
    if (undecided.size === 0) break;
  }
  return publisherByUri;
}

/**
 * Yields the replaced and withdrawn objects in the repository's write-ahead log, newest first. An administrator's
 * deletion has no `sender`. It stops at the first missing file, because that may have been such a deletion.
 */
async function* newestReplacements(data: string) {
  const names = await orWhenMissing([], readdir(join(data, layout.repository)));
  const lastRevision = names.reduce(
    (max, name) => Math.max(max, Number(/^wal-(\d+)\.json$/.exec(name)?.[1] ?? 0)),
    0,
  );
  for (let revision = lastRevision; ; revision -= 1) {
    const file = join(layout.repository, `wal-${revision}.json`);
    const text = await orWhenMissing(null, readWithoutObjects(join(data, file)));
    if (text === null) return;
    const { summary, changes } = readStored(text, changeFile, file);
    const sender = /^publish for publisher '([^']+)' under /.exec(summary)?.[1];
    for (const { updates, withdraws } of changes.flatMap(({ delta }) => delta ?? []))
      for (const object of [...updates, ...withdraws]) yield { ...object, sender };
  }
}
