import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { snapshotPath } from '@krillmanager/core';
import { layout } from './layout.ts';
import { eachLine } from './snapshot-objects.ts';

export interface ManifestStamp {
  readonly number: bigint;
  /** Such as 20261231020000Z. */
  readonly thisUpdate: string;
}

/** The number and thisUpdate of each manifest, by URI, in the RRDP snapshot that Krill's notification names. */
export async function readManifestStamps(data: string, notification: string) {
  const path = snapshotPath(notification);
  if (path === null) throw new Error("Krill's notification names no snapshot");
  const stamps = new Map<string, ManifestStamp>();
  // Set if the previous line was a manifest's <publish> tag. Then this line is the manifest in Base64.
  let manifest: string | undefined;
  await eachLine(createReadStream(join(data, layout.rrdp, path)), ({ head }) => {
    const line = head.toString('latin1', 0, longestLine).trim();
    if (line === '') return;
    const stamp = manifest === undefined ? null : stampIn(Buffer.from(line, 'base64'));
    if (manifest !== undefined && stamp !== null) stamps.set(manifest, stamp);
    manifest = /^<publish uri="([^"]+\.mft)"/.exec(line)?.[1];
  });
  return stamps;
}

/** Enough for a URI, and for the start of a manifest. */
const longestLine = 2200;
const integerTag = 2;
/** A manifestNumber has at most 20 bytes (RFC 9286). */
const longestNumber = 20;

/** thisUpdate is the first time in a manifest, and the number comes just before it. */
function stampIn(der: Buffer): ManifestStamp | null {
  const date = /\d{14}Z/.exec(der.toString('latin1'));
  if (date === null) return null;
  // The number ends before thisUpdate's tag and length. Try each length until an INTEGER header fits before it.
  const end = date.index - 2;
  for (let length = longestNumber; length > 0; length -= 1) {
    if (der[end - length - 2] !== integerTag || der[end - length - 1] !== length) continue;
    return { number: BigInt(`0x${der.toString('hex', end - length, end)}`), thisUpdate: date[0] };
  }
  return null;
}
