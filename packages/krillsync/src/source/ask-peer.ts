import { parseNotification } from '@krillmanager/rrdp/notification';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { NotificationUri } from '@krillmanager/rrdp/uri';
import { parseHoldRecord } from '../checks/hold-record.ts';
import type { Health } from '../daemon/health.ts';
import { SourceMoved } from '../krillsync-error.ts';
import { followLimits } from '../limits.ts';
import type { PeerState } from './choose-peer.ts';
import { type HttpsOptions, httpsFetcher, wholeBody } from './https-fetch.ts';
import { httpsSource, sourceCache } from './https-source.ts';
import { type Source, wholeFile } from './source.ts';

export interface PeerOptions extends Pick<HttpsOptions, 'caFile' | 'userAgent' | 'localAddress'> {
  /** The URI of the RRDP directory, with the name that all peers have in their certificate. */
  readonly base: string;
  readonly notification: NotificationUri;
  readonly stateDir: string;
  /** Also accepts the answer of a peer that does not read the volume. */
  readonly acceptsAny?: boolean;
}

export interface PeerOffer extends PeerState {
  readonly source: Source;
  /** Its notification. */
  readonly body: Buffer;
}

/** @returns a function that asks the peer, and throws if its answer cannot be used. */
export function peerClient(address: string, options: PeerOptions): () => Promise<PeerOffer> {
  const { base, notification, stateDir, caFile, userAgent, localAddress } = options;
  // Without the environment, because no proxy is between the nodes.
  const connection = { address, localAddress, caFile, userAgent, trustsOnlyCaFile: true, env: {} };
  const reportFetcher = httpsFetcher({ ...connection, limits: followLimits.report });
  const source = httpsSource({
    ...connection,
    base,
    limits: followLimits.file,
    notification: notification.fileName,
    cache: sourceCache(stateDir, true),
  });
  const healthUrl = new URL('/krillsync/health.json', base);
  const heldUrl = new URL('/krillsync/held.json', base);

  /** @returns the peer's time. The age of its report is measured by that clock, not by ours. */
  const requireVolume = async (): Promise<number> => {
    const response = await reportFetcher.get(healthUrl, {});
    const body = await wholeBody(healthUrl, response, followLimits.maxReportBytes);
    const health: Partial<Health> = JSON.parse(body.toString());
    const nowMs = Date.parse(response.headers.date ?? '');
    const ageMs = Math.abs(nowMs - Date.parse(health.sourceSeenAt ?? ''));
    if (!health.followsPeers && ageMs <= followLimits.maxSourceAgeMs) return nowMs / 1000;
    throw refuse('it does not read the volume');
  };

  const fetchHeld = async (): Promise<PeerState['held']> => {
    const response = await reportFetcher.get(heldUrl, {}).catch((error: unknown) => {
      // Only 404 says that nothing is held.
      if (!(error instanceof SourceMoved)) throw error;
    });
    if (!response) return undefined;
    const body = await wholeBody(heldUrl, response, followLimits.maxReportBytes);
    const holdRecord = parseHoldRecord(body.toString());
    if (holdRecord === undefined) throw refuse('its held.json cannot be read');
    return holdRecord;
  };

  return async () => {
    const now = options.acceptsAny ? Date.now() / 1000 : await requireVolume();
    await using file = await source.open(notification.fileName);
    const body = await wholeFile(file);
    const { session, serial } = parseNotification(file.location, body, notification);
    // Asked last, because a peer writes the hold record of an interim session before it serves it.
    const held = await fetchHeld();
    return { address, source, body, session, serial, time: file.mtime ?? 0, held, now };
  };
}
