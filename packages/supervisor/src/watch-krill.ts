import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type Fault, fault, messageOf, repositoryUris } from '@krillmanager/core';
import { findEmptyFiles, findHalfDeleted, listCas } from '@krillmanager/krill-data';
import { checkup } from './checkup.ts';
import { oldKeyRevoker } from './exchanges/revoke-old-keys.ts';
import { krillCapabilities } from './krill-capabilities.ts';
import { serviceUriOf } from './krill-configuration.ts';
import { failedChecks, steadyChecks, unansweredChecks } from './policy.ts';
import { repeatedEnds, reportTroubles } from './records.ts';
import type { Supervision, Task } from './supervision.ts';

/** Reports the problems of a running Krill to the agent until Krill ends. Never rejects. */
export async function watchKrill(
  { places, lookEveryMs, api, say }: Supervision,
  { settings, delayMs }: Task,
  over: AbortSignal,
  ofOthers: () => Promise<{ readonly faults: readonly Fault[]; readonly notes: readonly string[] }>,
): Promise<void> {
  const publishes = settings.krill.mode !== 'third-party';
  const [can, serviceUri] = [krillCapabilities(), serviceUriOf(settings)];
  const check = checkup({ api, say, publishes, places, delayMs, can, serviceUri }, Date.now());
  const repository = publishes ? repositoryUris(settings).rsync : null;
  const revokeOldKeys = oldKeyRevoker({ api, places, repository, say });
  let answered = 0;
  let empty: readonly string[] = [];
  let halfDeleted: readonly string[] = [];
  /** What a look cannot find out stays as it was last known. */
  let troubles: readonly Fault[] = [];
  let deletions: readonly Fault[] = [];
  let others: Awaited<ReturnType<typeof ofOthers>> = { faults: [], notes: [] };
  let oldKeys: typeof others = { faults: [], notes: [] };
  let searchState: 'due' | 'running' | 'done' = 'due';
  // Checks fail when Krill ends.
  const log = (line: string): void => (over.aborted ? undefined : say(line));
  const answers = failures('Krill', log, unansweredChecks);
  const looks = failures('Krill', log, failedChecks);
  const searches = failures("Krill's files", log, failedChecks);
  const rollovers = failures('key rollovers', log, unansweredChecks);
  const reports = failures('Krill', log, failedChecks);

  const search = async (): Promise<void> => {
    searchState = 'running';
    const isDone = await searches.attempt(async () => {
      empty = await findEmptyFiles(places.data, over);
      halfDeleted = await findHalfDeleted(places.data, await listCas(places.data));
    });
    searchState = isDone ? 'done' : 'due';
  };
  const look = async (): Promise<void> => {
    const found = await check();
    if (found !== null) {
      troubles = found;
      answered += 1;
      // Krill runs with some kinds of damage. The search may take long, so no look waits for it.
      if (searchState === 'due') void search();
    }
    if (found !== null && can.delaysRevocation)
      await rollovers.attempt(async () => {
        oldKeys = await revokeOldKeys();
      });
    // A starting Krill has its own report.
    if (answered > 0) answers.count(found === null ? 'it does not list its issues' : null);
    deletions = (await findHalfDeleted(places.data, halfDeleted)).map(unfinishedDeletion);
    if (answered >= steadyChecks) await rm(places.ends, { force: true });
    others = await ofOthers();
  };
  const report = async (): Promise<void> => {
    const unknown = [answers, looks, searches, rollovers].flatMap((each) => each.faults());
    const ends = await repeatedEnds(places);
    const faults = [
      ...ends,
      ...unknown,
      ...others.faults,
      ...deletions,
      ...troubles,
      ...oldKeys.faults,
    ];
    await reportTroubles(places, faults, empty, [...others.notes, ...oldKeys.notes]);
  };
  for (;;) {
    // Unpublished changes of an earlier Krill are found at the second answer, so it comes early.
    const pauseMs = answered < 2 ? lookEveryMs / 4 : lookEveryMs;
    await pause(pauseMs, undefined, { signal: over }).catch(() => undefined);
    if (over.aborted) return;
    // Krill continues to run after any failure here. Without a report, the agent has a fault.
    await looks.attempt(look);
    await reports.attempt(report);
  }
}

/** Logs each new failure of one kind of check. After `limit` in a row, it is a fault. */
function failures(subject: string, say: Supervision['say'], limit: number) {
  let [times, what] = [0, ''];
  /** @param why null after a success */
  const count = (why: string | null): void => {
    const before = what;
    times = why === null ? 0 : times + 1;
    what = why === null ? '' : `the supervisor cannot check ${subject}: ${why}`;
    if (what !== '' && what !== before) say(what);
  };
  return {
    count,
    /** @returns whether it has succeeded */
    attempt: async (work: () => Promise<void>): Promise<boolean> => {
      count(await work().then(() => null, messageOf));
      return times === 0;
    },
    faults: (): readonly Fault[] =>
      times < limit ? [] : [fault('krill-unchecked', what, 'see "krillmanager logs krill"')],
  };
}

/** The supervisor does not finish it, because the data may be a backup that was restored to undo it. */
const unfinishedDeletion = (ca: string): Fault =>
  fault(
    'ca-half-deleted',
    `the deletion of Krill's CA ${ca} was interrupted, and its certificates may be revoked`,
    `finish it with "krillc delete --ca ${ca}"`,
  );
