import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { layout } from './layout.ts';
import { eachLine } from './snapshot-objects.ts';

/**
 * The thisUpdate of each manifest in one of Krill's deltas, by its URI. Such texts sort as their dates do.
 * @param path below Krill's RRDP directory
 */
export async function readManifestDates(data: string, path: string) {
  const dates = new Map<string, string>();
  let manifest: string | undefined;
  await eachLine(createReadStream(join(data, layout.rrdp, path)), ({ head }) => {
    const line = head.toString('latin1').trim();
    if (line === '') return;
    if (manifest !== undefined) {
      // It is the first time in a manifest, and the only kind of time with a century.
      const date = /\d{14}Z/.exec(Buffer.from(line, 'base64').toString('latin1'))?.[0];
      if (date !== undefined) dates.set(manifest, date);
    }
    manifest = /^<publish uri="([^"]+\.mft)"/.exec(line)?.[1];
  });
  return dates;
}
