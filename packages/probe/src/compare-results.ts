import { lateSeconds, type Notified, type RrdpResult } from './ask-over-rrdp.ts';

/** When a file was published, by its Last-Modified; null if that is unknown. */
type PublishedAt = (address: string, uri: string) => Promise<number | null>;

type ValidResult = RrdpResult & { readonly notified: Notified };
const isValid = (result: RrdpResult): result is ValidResult => result.notified !== null;

/** Adds a problem to each address whose content is older than that of another one. */
export async function compareResults(
  results: readonly RrdpResult[],
  publishedAt: PublishedAt,
): Promise<readonly RrdpResult[]> {
  const newest = newestOf(results);
  if (newest === null) return results;
  const compared = results.map(async (result) => {
    const problem = isValid(result) ? await difference(result, newest, publishedAt) : null;
    return problem === null ? result : { ...result, problems: [...result.problems, problem] };
  });
  return Promise.all(compared);
}

/** The highest serial in the session that was published last. Serials can be compared only within a session. */
export function newestOf(all: readonly RrdpResult[]): ValidResult | null {
  const results = all.filter(isValid);
  const [latest] = results.toSorted((a, b) => (b.publishedMs ?? 0) - (a.publishedMs ?? 0));
  const sessionResults = results.filter(
    ({ notified }) => notified.session === latest?.notified.session,
  );
  return sessionResults.toSorted((a, b) => b.notified.serial - a.notified.serial)[0] ?? null;
}

async function difference(
  { notified }: ValidResult,
  newest: ValidResult,
  publishedAt: PublishedAt,
): Promise<string | null> {
  const { session, serial, snapshot } = newest.notified;
  const isSameSession = notified.session === session;
  if (isSameSession && notified.serial === serial) {
    return notified.snapshot.hash === snapshot.hash
      ? null
      : `it has another snapshot than ${newest.address} for the same serial ${serial}`;
  }
  const sinceMs = await replacedAt(notified, newest, publishedAt);
  if (sinceMs !== null && Date.now() - sinceMs < lateSeconds * 1000) return null;
  const since = sinceMs === null ? '' : ` since ${new Date(sinceMs).toISOString()}`;
  return isSameSession
    ? `it is behind${since}: it serves serial ${notified.serial}, and ${newest.address} serves ${serial}`
    : `it serves another session than ${newest.address}, whose content is newer${since}`;
}

/**
 * Since when a lagging address is outdated: the publication of the delta after its serial, or else of the oldest delta.
 * The time of the newest serial would hide the lag, because a busy repository always has a young one.
 */
async function replacedAt(
  { session, serial }: Notified,
  { address, notified, publishedMs }: ValidResult,
  publishedAt: PublishedAt,
): Promise<number | null> {
  const next = notified.deltas.find(
    (delta) => session === notified.session && delta.serial === serial + 1,
  );
  const delta = next ?? notified.deltas.at(-1);
  return (delta && (await publishedAt(address, delta.uri))) ?? publishedMs;
}
