/** Follows repositories as a validator does: one snapshot, and from then on their deltas. */
import { hash } from 'node:crypto';
import { payloadsOf, type ServedPayload } from '@krillmanager/audit/served-payloads';
import { chainFrom, type FileReference, parseNotification } from '@krillmanager/rrdp/notification';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { RrdpScanner } from '@krillmanager/rrdp/rrdp-scanner';
import { parseNotificationUri } from '@krillmanager/rrdp/uri';

type PayloadsByUri = Map<string, readonly ServedPayload[]>;

/** @returns a function that gives the payloads of the repository with this notification */
export function rrdpReader(download: (url: string) => Promise<Buffer>) {
  const repositories = new Map<string, Version & { readonly objects: PayloadsByUri }>();

  const applyFile = async ({ uri, hash: expected }: FileReference, objects: PayloadsByUri) => {
    const bytes = await download(uri);
    if (hash('sha256', bytes) !== expected) throw new Error(`${uri} has a wrong hash`);
    const scanner = new RrdpScanner(uri, {
      root() {},
      element(name, attributes, base64) {
        const object = attributes.get('uri') ?? '';
        if (name === 'publish') objects.set(object, payloadsOf(object, base64));
        else objects.delete(object);
      },
      skip() {},
    });
    scanner.write(bytes);
    scanner.end();
  };

  return async (url: string): Promise<readonly ServedPayload[]> => {
    const { snapshot, ...offered } = parseNotification(
      url,
      await download(url),
      parseNotificationUri(url),
    );
    const known = repositories.get(url);
    // A node or a cache may be behind the one that has answered before.
    const isBehind = known?.session === offered.session && offered.serial < known.serial;
    const deltas = known && (isBehind ? [] : chainFrom(known, offered));
    const objects: PayloadsByUri = new Map(deltas && known?.objects);
    for (const file of deltas ?? [snapshot]) await applyFile(file, objects);
    if (!isBehind) repositories.set(url, { ...offered, objects });
    return [...objects.values()].flat();
  };
}
