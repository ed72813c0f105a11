import type { Entry, Violation } from '../history.ts';
import { contentIsFresh, noRequestHangs } from './check-freshness.ts';
import { changesGoOn, healthyNodesStay } from './check-progress.ts';
import { krillPublishesAgain } from './check-publishing.ts';
import { writersGoOn } from './check-writers.ts';

type Rule = (entries: readonly Entry[]) => Iterable<Violation>;

/** The one checker of the drill. It reads nothing but the history. */
export const checkHistory = (entries: readonly Entry[]): readonly Violation[] =>
  [
    nothingIsLost,
    oneKrill,
    nodesAnswer,
    nothingGoesBack,
    clusterBecomesHealthy,
    statusIsTrue,
    changesGoOn,
    healthyNodesStay,
    contentIsFresh,
    noRequestHangs,
    writersGoOn,
    krillPublishesAgain,
  ].flatMap((rule: Rule) => [...rule(entries)]);

/** A change without an answer may have happened or not. The next listing decides. */
function* nothingIsLost(entries: readonly Entry[]): Iterable<Violation> {
  let known = new Map<string, boolean>();
  let atSnapshot = known;
  for (const entry of entries) {
    if (entry.kind === 'snapshot') atSnapshot = new Map(known);
    if (entry.kind === 'reverted' && entry.isAll) known = new Map(atSnapshot);
    if (entry.kind === 'write' && entry.outcome === 'accepted') known.set(entry.fact, entry.isTrue);
    if (entry.kind === 'write' && entry.outcome === 'unanswered') known.delete(entry.fact);
    if (entry.kind !== 'listed') continue;
    for (const [fact, isTrue] of known) {
      if (entry.facts.includes(fact) === isTrue) continue;
      yield { atMs: entry.atMs, what: `Krill has ${isTrue ? 'lost' : 'got back'} "${fact}"` };
      known.delete(fact);
    }
  }
}

function* oneKrill(entries: readonly Entry[]): Iterable<Violation> {
  for (const entry of entries) {
    if (entry.kind !== 'krills' || entry.two + entry.late === 0) continue;
    const what = `two Krills ran in ${entry.two} looks, and ${entry.late} writes came too late`;
    yield { atMs: entry.atMs, what };
  }
}

function* nodesAnswer(entries: readonly Entry[]): Iterable<Violation> {
  const upSinceMs = new Map<string, number>();
  for (const entry of entries) {
    if (entry.kind === 'down') upSinceMs.set(entry.host, Number.POSITIVE_INFINITY);
    if (entry.kind === 'up') upSinceMs.set(entry.host, entry.atMs);
    if (entry.kind !== 'failed' || entry.beganMs < (upSinceMs.get(entry.host) ?? 0)) continue;
    yield { atMs: entry.atMs, what: `${entry.host} is up, and a request failed: ${entry.error}` };
  }
}

function* nothingGoesBack(entries: readonly Entry[]): Iterable<Violation> {
  const highest = new Map<string, number>();
  const hashes = new Map<string, string>();
  const forget = ({ hosts, isAll }: Entry & { kind: 'reverted' }): void => {
    if (isAll) hashes.clear();
    for (const key of highest.keys())
      if (hosts.some((host) => key.startsWith(`${host} `))) highest.delete(key);
  };
  for (const entry of entries) {
    if (entry.kind === 'reverted') forget(entry);
    if (entry.kind !== 'served' && entry.kind !== 'manifest') continue;
    const { atMs, host, session } = entry;
    const [name, number] =
      entry.kind === 'served' ? ['the serial', entry.serial] : [entry.uri, entry.number];
    const key = `${host} ${session} ${name}`;
    const before = highest.get(key) ?? 0;
    if (number < before)
      yield { atMs, what: `on ${host}, ${name} went from ${before} to ${number}` };
    highest.set(key, number);
    if (entry.kind !== 'served') continue;
    const first = hashes.get(`${session} ${number}`) ?? entry.hash;
    if (first !== entry.hash) yield { atMs, what: `serial ${number} has two different snapshots` };
    hashes.set(`${session} ${number}`, first);
  }
}

function* clusterBecomesHealthy(entries: readonly Entry[]): Iterable<Violation> {
  for (const entry of entries) {
    const { atMs } = entry;
    if (entry.kind === 'settled' && entry.problems.length > 0) {
      yield { atMs, what: `the cluster does not become healthy: ${entry.problems.join('; ')}` };
    }
    if (entry.kind === 'validated' && entry.missing.length + entry.extra.length > 0) {
      yield {
        atMs,
        what: `${entry.by} lacks [${entry.missing}], and has [${entry.extra}] too many`,
      };
    }
  }
}

function* statusIsTrue(entries: readonly Entry[]): Iterable<Violation> {
  for (const entry of entries) {
    if (entry.kind !== 'disagreed' || entry.isNamed) continue;
    yield { atMs: entry.atMs, what: 'a validator lacks ROAs, and "status" does not say so' };
  }
}
