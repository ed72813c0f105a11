import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { refuse, SourceError } from '@krillmanager/rrdp/source-error';
import { originsLimits } from '../limits.ts';
import { fileInMemory, headBytes, type Source, wholeFile } from './source.ts';

interface OriginsOptions {
  /** URIs of directories that have the same repository. */
  readonly origins: readonly string[];
  readonly notification: string;
  /** @param address of the origin's host; undefined if it has none now */
  readonly open: (origin: string, address: string | undefined) => Source;
  /** @throws if an update would refuse this notification. */
  readonly check?: (notification: Buffer) => unknown;
  readonly resolve?: (host: string) => Promise<readonly string[]>;
  readonly now?: () => number;
}

/** What one address offers. */
interface Offer {
  readonly source: Source;
  readonly stamp: string;
  readonly session: string;
  /** -1 if it is damaged or something else, such as a login page. */
  readonly serial: number;
  readonly mtime: number | undefined;
  readonly body: Buffer;
  readonly location: string;
}

/**
 * Serials can be compared only within a session. Without dates, the session that came later counts.
 * @param sessions in the order in which they were first seen
 */
function isNewer(one: Offer, other: Offer, sessions: readonly string[]): boolean {
  if (one.session === other.session || one.serial < 0 || other.serial < 0)
    return one.serial > other.serial;
  const mtimeDifference = (one.mtime ?? Number.NaN) - (other.mtime ?? Number.NaN);
  return (mtimeDifference || sessions.indexOf(one.session) - sessions.indexOf(other.session)) > 0;
}

/** Returns a check of a notification. Most answers equal the previous one, and are not parsed again. */
function intactCheck({ check }: OriginsOptions): (body: Buffer) => boolean {
  let lastIntactBody: Buffer | undefined;
  return (body) => {
    try {
      if (!lastIntactBody?.equals(body)) check?.(body);
      lastIntactBody = body;
      return true;
    } catch {
      return false;
    }
  };
}

async function readOriginOffer(
  source: Source,
  notification: string,
  isIntact: (body: Buffer) => boolean,
): Promise<Offer> {
  const stamp = await source.stamp(notification);
  await using file = await source.open(notification);
  const body = await wholeFile(file);
  // If no origin has an intact notification, the update reports what is wrong with it.
  const head = isIntact(body) ? body.toString('latin1', 0, headBytes) : '';
  const session = /session_id\s*=\s*["']([^"']*)/.exec(head)?.[1] ?? '';
  const serial = Number(/\sserial\s*=\s*["'](\d+)/.exec(head)?.[1] ?? -1);
  return { source, stamp, session, serial, mtime: file.mtime, body, location: file.location };
}

/** The name may also resolve to this server, which would always seem to be up to date. */
async function addressesOf(host: string): Promise<readonly string[]> {
  const candidates = (await lookup(host, { all: true })).map(({ address }) => address);
  const own = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const others = candidates.filter((address) => !own.some((each) => each.address === address));
  return others.length > 0 ? others : candidates;
}

/** One source for each address of each origin. A name keeps its addresses while the DNS fails. */
function endpoints({ origins, open, resolve = addressesOf, now = Date.now }: OriginsOptions) {
  const sourcesByOrigin = new Map<string, ReadonlyMap<string | undefined, Source>>();
  let resolvedAt = Number.NEGATIVE_INFINITY;
  const renew = async (origin: string): Promise<void> => {
    const host = new URL(origin).hostname.replace(/^\[|\]$/g, '');
    const resolved = isIP(host) === 0 ? await resolve(host).catch(() => []) : [host];
    const knownSources = sourcesByOrigin.get(origin);
    if (resolved.length === 0 && knownSources !== undefined) return;
    const addresses =
      resolved.length === 0 ? [undefined] : resolved.slice(0, originsLimits.addresses);
    sourcesByOrigin.set(
      origin,
      new Map(addresses.map((at) => [at, knownSources?.get(at) ?? open(origin, at)])),
    );
  };
  return async (): Promise<readonly Source[]> => {
    if (Math.abs(now() - resolvedAt) >= originsLimits.resolveEveryMs) {
      resolvedAt = now();
      const renewal = Promise.all(origins.map(renew));
      if (sourcesByOrigin.size === 0) await renewal;
    }
    return origins.flatMap((origin) => [...(sourcesByOrigin.get(origin)?.values() ?? [])]);
  };
}

/**
 * Asks all addresses of all origins at once, and follows the one with the newest notification. So an
 * origin that is down, slow, behind or damaged delays nothing.
 */
export function severalOrigins(options: OriginsOptions): Source {
  const { origins, notification, now = Date.now } = options;
  const sources = endpoints(options);
  /** Requests in flight. An origin is not asked again before it has answered. */
  const pendingRequests = new Map<Source, Promise<Offer>>();
  let answers: Offer[] = [];
  let newest: { readonly offer: Offer; readonly atMs: number } | undefined;
  /** `stamp` has chosen an offer that `open` has not returned yet, so `open` need not ask again. */
  let isUnread = false;
  const sessions: string[] = [];
  const isIntact = intactCheck(options);
  const answeringSources = new WeakSet<Source>();
  const failedAt = new WeakMap<Source, number>();

  /** An origin whose file has failed lately comes after the others, and a silent one comes last. */
  const rank = (source: Source): number => {
    if (!answeringSources.has(source)) return Number.MAX_VALUE;
    const atMs = failedAt.get(source) ?? 0;
    return Math.abs(now() - atMs) < originsLimits.avoidedMs ? atMs : 0;
  };

  const tryEach = async <T>(read: (origin: Source) => Promise<T>): Promise<T> => {
    const newestSources = newest ? [newest.offer.source] : [];
    const candidates = [...new Set([...newestSources, ...(await sources())])];
    const failures = new Map<Source, SourceError>();
    for (const source of candidates.toSorted((one, other) => rank(one) - rank(other))) {
      try {
        const result = await read(source);
        for (const failed of failures.keys()) failedAt.set(failed, now());
        return result;
      } catch (error) {
        if (!(error instanceof SourceError)) throw error;
        failures.set(source, error);
      }
    }
    // No origin could deliver the file, so the notification that names it may be wrong.
    for (const source of newestSources) failedAt.set(source, now());
    throw candidates.map((source) => failures.get(source))[0];
  };

  const requestOffer = (source: Source): Promise<Offer> =>
    pendingRequests.getOrInsertComputed(source, () =>
      readOriginOffer(source, notification, isIntact)
        .then((offer) => {
          answers.push(offer);
          answeringSources.add(source);
          if (!sessions.includes(offer.session)) sessions.push(offer.session);
          return offer;
        })
        .catch((error: unknown) => {
          answeringSources.delete(source);
          throw error;
        })
        .finally(() => pendingRequests.delete(source)),
    );

  const choose = async (): Promise<Offer> => {
    const requests = (await sources()).map(requestOffer);
    const first = await Promise.any(requests).catch(({ errors }: AggregateError) => {
      throw errors[0];
    });
    await Promise.race([Promise.allSettled(requests), sleep(originsLimits.graceMs)]);
    const offer = [first, ...answers]
      .toSorted((one, other) => rank(one.source) - rank(other.source))
      .reduce((one, other) => (isNewer(other, one, sessions) ? other : one));
    answers = [];
    if (newest === undefined || !isNewer(newest.offer, offer, sessions))
      newest = { offer, atMs: now() };
    // The origin with the newest notification may only have missed some polls.
    if (now() - newest.atMs < originsLimits.keptMs) return newest.offer;
    throw refuse(
      `${offer.location} is behind, and no origin has serial ${newest.offer.serial} of session ${newest.offer.session} any more`,
    );
  };

  return {
    name: origins.join(', '),
    tryEach,
    async stamp() {
      const { session, serial, stamp } = await choose();
      isUnread = true;
      // Origins with the same version differ in their stamps.
      return serial < 0 ? stamp : `${session} ${serial}`;
    },
    async open(path) {
      if (path !== notification) return tryEach((origin) => origin.open(path));
      const { body, mtime, location } = isUnread && newest ? newest.offer : await choose();
      isUnread = false;
      return fileInMemory(location, mtime, body);
    },
  };
}
