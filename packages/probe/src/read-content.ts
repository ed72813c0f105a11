import type { IncomingMessage } from 'node:http';
import { mebibyte } from '@krillmanager/core';
import { type Manifest, readManifests } from '@krillmanager/rrdp/client-reader';
import type { Notified } from './ask-over-rrdp.ts';
import { type Client, fetchFrom } from './fetch-from-address.ts';

interface Content {
  /** When the first manifest ends that is valid now; null if the snapshot is too large to read. */
  readonly validUntil: string | null;
  readonly isExpired: boolean;
  /** The URI of any manifest, which names the rsync server. */
  readonly anyUri: string | undefined;
  /** The newest manifest that every rsync server has had time to take over. */
  readonly sample: Manifest | null;
}

/** The probe may run every few minutes, so it does not load the snapshot of a large repository. */
const maxSnapshotBytes = 8 * mebibyte;

/** rsync must have manifests of this age: it follows RRDP after 30 s, and Krill dates them back by five minutes. */
const settledSeconds = 600;

/** @throws Error if this address does not serve the snapshot that its notification names. */
export async function readContent(
  address: string,
  notified: Notified,
  client: Client,
): Promise<Content> {
  const read = async (response: IncomingMessage) => {
    if (response.statusCode === 200) return readManifests(response, notified, maxSnapshotBytes);
    throw new Error(`HTTP status ${response.statusCode} for the snapshot`);
  };
  const request = { url: notified.snapshot.uri, method: 'GET' } as const;
  const { isComplete, manifests } = (await fetchFrom(address, request, client, read)).body;
  const now = Date.now() / 1000;
  const ends = manifests.map(({ nextUpdate }) => nextUpdate).filter((end) => end > now);
  const settled = manifests.filter(({ thisUpdate }) => thisUpdate < now - settledSeconds);
  return {
    validUntil:
      isComplete && ends.length > 0 ? new Date(Math.min(...ends) * 1000).toISOString() : null,
    isExpired: isComplete && manifests.length > 0 && ends.length === 0,
    anyUri: manifests[0]?.uri,
    sample: settled.toSorted((a, b) => b.thisUpdate - a.thisUpdate)[0] ?? null,
  };
}
