import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { constants, gunzipSync } from 'node:zlib';
import { orWhenMissing } from '@krillmanager/host';

/** Enough for the first lines of `backup.json`, with which every backup begins. */
export const headBytes = 4096;

/** A text field of `backup.json`; null if these are not the first bytes of a backup. */
export function fieldInHead(head: Buffer, name: 'cluster' | 'madeAt'): string | null {
  try {
    // The tar header begins with the file's name, and the JSON follows. Z_SYNC_FLUSH allows the truncated input.
    const tar = gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }).toString('latin1');
    return (
      new RegExp(`^backup\\.json\\0[^{]*\\{[^{]*?"${name}": ?"([^"]+)"`).exec(tar)?.[1] ?? null
    );
  } catch {
    return null;
  }
}

export const readHead = (file: string): Promise<Buffer> =>
  orWhenMissing(Buffer.alloc(0), buffer(createReadStream(file, { end: headBytes - 1 })));

/** The id of the cluster that made a backup. */
export const clusterOfArchive = async (file: string): Promise<string | null> =>
  fieldInHead(await readHead(file), 'cluster');
