import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { refuse } from '../krillsync-error.ts';
import { originsLimits } from '../limits.ts';
import { headBytes, type Source } from './source.ts';

interface OriginsOptions {
  /** URIs of directories that have the same repository. */
  readonly origins: readonly string[];
  readonly notification: string;
  /** @param address of the origin's host; undefined if it has none now */
  readonly open: (origin: string, address: string | undefined) => Source;
  readonly resolve?: (host: string) => Promise<readonly string[]>;
  readonly now?: () => number;
}

/** What one address offers. */
interface Offer {
  readonly source: Source;
  readonly stamp: string;
  readonly session: string;
  /** -1 if it is something else, such as a login page. */
  readonly serial: number;
  readonly mtime: number | undefined;
  readonly body: Buffer;
  readonly place: string;
}

/**
 * Serials can be compared only within a session. Without dates, the session that came later counts.
 * @param sessions in the order in which they were first seen
 */
function isNewer(one: Offer, other: Offer, sessions: readonly string[]): boolean {
  if (one.session === other.session || one.serial < 0 || other.serial < 0)
    return one.serial > other.serial;
  const later = (one.mtime ?? Number.NaN) - (other.mtime ?? Number.NaN);
  return (later || sessions.indexOf(one.session) - sessions.indexOf(other.session)) > 0;
}

async function ask(source: Source, notification: string): Promise<Offer> {
  const stamp = await source.stamp(notification);
  await using file = await source.open(notification);
  const parts: Buffer[] = [];
  for await (const chunk of file.chunks()) parts.push(Buffer.from(chunk));
  const body = Buffer.concat(parts);
  // The update parses it strictly. Here it only has to be compared.
  const head = body.toString('latin1', 0, headBytes);
  const session = /session_id\s*=\s*["']([^"']*)/.exec(head)?.[1] ?? '';
  const serial = Number(/\sserial\s*=\s*["'](\d+)/.exec(head)?.[1] ?? -1);
  return { source, stamp, session, serial, mtime: file.mtime, body, place: file.place };
}

/** The name may lead to this server too, which would always seem to be up to date. */
async function addressesOf(host: string): Promise<readonly string[]> {
  const all = (await lookup(host, { all: true })).map(({ address }) => address);
  const own = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const others = all.filter((address) => !own.some((each) => each.address === address));
  return others.length > 0 ? others : all;
}

/** One source for each address of each origin. A name keeps its addresses while the DNS fails. */
function endpoints({ origins, open, resolve = addressesOf, now = Date.now }: OriginsOptions) {
  const known = new Map<string, ReadonlyMap<string | undefined, Source>>();
  let resolvedAt = Number.NEGATIVE_INFINITY;
  const renew = async (origin: string): Promise<void> => {
    const host = new URL(origin).hostname.replace(/^\[|\]$/g, '');
    const found = isIP(host) === 0 ? await resolve(host).catch(() => []) : [host];
    const before = known.get(origin);
    if (found.length === 0 && before !== undefined) return;
    const addresses = found.length === 0 ? [undefined] : found.slice(0, originsLimits.addresses);
    known.set(origin, new Map(addresses.map((at) => [at, before?.get(at) ?? open(origin, at)])));
  };
  return async (): Promise<readonly Source[]> => {
    if (Math.abs(now() - resolvedAt) >= originsLimits.resolveEveryMs) {
      resolvedAt = now();
      const renewed = Promise.all(origins.map(renew));
      if (known.size === 0) await renewed;
    }
    return origins.flatMap((origin) => [...(known.get(origin)?.values() ?? [])]);
  };
}

/**
 * Asks all addresses of all origins at once, and follows the one with the newest notification. So an
 * origin that is down, slow or behind delays nothing.
 */
export function severalOrigins(options: OriginsOptions): Source {
  const { origins, notification, now = Date.now } = options;
  const sources = endpoints(options);
  /** A question that has not been answered is not asked again. */
  const open = new Map<Source, Promise<Offer>>();
  let answers: Offer[] = [];
  let best: { readonly offer: Offer; readonly atMs: number } | undefined;
  let isUnread = false;
  const sessions: string[] = [];

  const question = (source: Source): Promise<Offer> => {
    const asked =
      open.get(source) ??
      ask(source, notification)
        .then((offer) => {
          answers.push(offer);
          if (!sessions.includes(offer.session)) sessions.push(offer.session);
          return offer;
        })
        .finally(() => open.delete(source));
    open.set(source, asked);
    return asked;
  };

  const choose = async (): Promise<Offer> => {
    const asked = (await sources()).map(question);
    const first = await Promise.any(asked).catch(({ errors }: AggregateError) => {
      throw errors[0];
    });
    await Promise.race([Promise.allSettled(asked), sleep(originsLimits.graceMs)]);
    const offer = answers.reduce(
      (one, other) => (isNewer(other, one, sessions) ? other : one),
      first,
    );
    answers = [];
    if (best === undefined || !isNewer(best.offer, offer, sessions)) best = { offer, atMs: now() };
    // The origin with the newest one may only have missed some rounds.
    if (now() - best.atMs < originsLimits.keptMs) return best.offer;
    throw refuse(
      `${offer.place} is behind, and no origin has serial ${best.offer.serial} of session ${best.offer.session} any more`,
    );
  };

  return {
    name: origins.join(', '),
    async stamp() {
      const { session, serial, stamp } = await choose();
      isUnread = true;
      // Origins with the same version differ in their stamps.
      return serial < 0 ? stamp : `${session} ${serial}`;
    },
    async open(path) {
      if (path !== notification) {
        const all = new Set([best?.offer.source ?? [], await sources()].flat());
        return firstThatOpens([...all], path);
      }
      const { body, mtime, place } = isUnread && best ? best.offer : await choose();
      isUnread = false;
      return {
        place,
        mtime,
        async *chunks() {
          yield body;
        },
        async [Symbol.asyncDispose]() {},
      };
    },
  };
}

/** @throws the error of the first source, which has offered the file */
async function firstThatOpens(sources: readonly Source[], path: string) {
  const errors: unknown[] = [];
  for (const source of sources) {
    try {
      return await source.open(path);
    } catch (error) {
      errors.push(error);
    }
  }
  throw errors[0];
}
