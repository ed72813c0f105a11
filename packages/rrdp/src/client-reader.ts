import { createHash } from 'node:crypto';
import { type Notification, parseNotification } from './notification.ts';
import { type ManifestTimes, manifestTimes } from './objects/manifest-times.ts';
import type { Version } from './rrdp-root.ts';
import { RrdpScanner } from './rrdp-scanner.ts';
import { ignoreObjects, type ObjectSink, objectHandler } from './scan-objects.ts';
import { refuse } from './source-error.ts';
import { parseNotificationUri } from './uri.ts';

/**
 * Reads the notifications at one URI, as strictly as an update does.
 * @throws SourceError if no notification can have this URI.
 */
export function notificationReader(uri: string): (bytes: Buffer) => Notification {
  const notificationUri = parseNotificationUri(uri);
  return (bytes) => parseNotification('the answer', bytes, notificationUri);
}

export interface Manifest extends ManifestTimes {
  readonly uri: string;
}

/**
 * Reads the manifests in a snapshot, but no more than its first `maxBytes`.
 * @throws SourceError if relying parties would refuse the snapshot.
 */
export async function readManifests(
  chunks: AsyncIterable<Buffer>,
  { session, serial, snapshot }: Version & { readonly snapshot: { readonly hash: string } },
  maxBytes: number,
): Promise<{ readonly isComplete: boolean; readonly manifests: readonly Manifest[] }> {
  const manifests: Manifest[] = [];
  const publish: ObjectSink['publish'] = ({ text: uri }, content) => {
    const times = uri.endsWith('.mft') ? manifestTimes(content) : undefined;
    if (times !== undefined) manifests.push({ uri, ...times });
  };
  const sink = { ...ignoreObjects, publish };
  const handler = objectHandler('snapshot', 'the snapshot', { session, serial }, sink);
  const scanner = new RrdpScanner('the snapshot', handler);
  const hash = createHash('sha256');
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > maxBytes) return { isComplete: false, manifests };
    hash.update(chunk);
    scanner.write(chunk);
  }
  scanner.end();
  if (hash.digest('hex') !== snapshot.hash) {
    throw refuse('the snapshot: does not have the hash that the notification promises');
  }
  return { isComplete: true, manifests };
}
