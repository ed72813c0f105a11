import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type Fault, fault, messageOf, repositoryUris } from '@krillmanager/core';
import {
  describeDamage,
  findHalfDeleted,
  findRecentDamage,
  listCas,
} from '@krillmanager/krill-data';
import { oldKeyRevoker } from '../exchanges/revoke-old-keys.ts';
import { krillCapabilities } from '../krill/krill-capabilities.ts';
import { serviceUriOf } from '../krill/krill-configuration.ts';
import { failedChecks, steadyChecks, unansweredChecks } from '../policy.ts';
import { crashFaults, reportFaults } from '../records.ts';
import type { StartPlan, Supervision } from '../supervision.ts';
import { checkup } from './checkup.ts';

/** Reports the problems of a running Krill to the agent until Krill exits. Never rejects. */
export async function watchKrill(
  { paths, pollIntervalMs, api, log: logLine }: Supervision,
  { settings, delayMs }: StartPlan,
  exitSignal: AbortSignal,
  readOtherFindings: () => Promise<{
    readonly faults: readonly Fault[];
    readonly notes: readonly string[];
  }>,
): Promise<void> {
  const publishes = settings.krill.mode !== 'third-party';
  const [can, serviceUri] = [krillCapabilities(), serviceUriOf(settings)];
  const check = checkup(
    { api, log: logLine, publishes, paths, delayMs, can, serviceUri },
    Date.now(),
  );
  const repository = publishes ? repositoryUris(settings).rsync : null;
  const revokeOldKeys = oldKeyRevoker({ api, paths, repository, log: logLine });
  let answerCount = 0;
  let damage: string | null = null;
  let halfDeletedCas: readonly string[] = [];
  /** What a check cannot find out stays as it was last known. */
  let krillFaults: readonly Fault[] = [];
  let deletions: readonly Fault[] = [];
  let otherFindings: Awaited<ReturnType<typeof readOtherFindings>> = { faults: [], notes: [] };
  let oldKeys: typeof otherFindings = { faults: [], notes: [] };
  let searchState: 'due' | 'running' | 'done' = 'due';
  // Checks fail when Krill exits, so nothing is logged from then on.
  const log = (line: string): void => (exitSignal.aborted ? undefined : logLine(line));
  const answers = failureCounter('Krill', log, unansweredChecks);
  const checks = failureCounter('Krill', log, failedChecks);
  const searches = failureCounter("Krill's files", log, failedChecks);
  const rollovers = failureCounter('key rollovers', log, unansweredChecks);
  const reports = failureCounter('Krill', log, failedChecks);

  const search = async (): Promise<void> => {
    searchState = 'running';
    const isDone = await searches.attempt(async () => {
      damage = describeDamage(await findRecentDamage(paths.data, exitSignal));
      halfDeletedCas = await findHalfDeleted(paths.data, await listCas(paths.data));
    });
    searchState = isDone ? 'done' : 'due';
  };
  const checkOnce = async (): Promise<void> => {
    const faults = await check();
    if (faults !== null) {
      krillFaults = faults;
      answerCount += 1;
      if (searchState === 'due') void search();
    }
    if (faults !== null && can.delaysRevocation)
      await rollovers.attempt(async () => {
        oldKeys = await revokeOldKeys();
      });
    // A starting Krill has its own report.
    if (answerCount > 0) answers.count(faults === null ? 'it does not list its issues' : null);
    deletions = (await findHalfDeleted(paths.data, halfDeletedCas)).map(unfinishedDeletion);
    if (answerCount >= steadyChecks) await rm(paths.ends, { force: true });
    otherFindings = await readOtherFindings();
  };
  const report = async (): Promise<void> => {
    const checkFaults = [answers, checks, searches, rollovers].flatMap((each) => each.faults());
    const crashes = await crashFaults(paths);
    const faults = [
      ...crashes,
      ...checkFaults,
      ...otherFindings.faults,
      ...deletions,
      ...krillFaults,
      ...oldKeys.faults,
    ];
    await reportFaults(paths, faults, damage, [...otherFindings.notes, ...oldKeys.notes]);
  };
  // Krill runs with some kinds of damage. The search begins at once, because Krill's next change takes the number of a gap.
  // It may take long, so no check waits for it.
  void search();
  for (;;) {
    // The first two checks come sooner, because the second one repairs what an earlier Krill left unpublished.
    const pauseMs = answerCount < 2 ? pollIntervalMs / 4 : pollIntervalMs;
    await pause(pauseMs, undefined, { signal: exitSignal }).catch(() => undefined);
    if (exitSignal.aborted) return;
    // Krill continues to run after any failure here. Without a report, the agent has a fault.
    await checks.attempt(checkOnce);
    await reports.attempt(report);
  }
}

/** Logs each new failure of one kind of check. After `limit` in a row, it is a fault. */
function failureCounter(subject: string, logLine: Supervision['log'], limit: number) {
  let [times, what] = [0, ''];
  /** @param why null after a success */
  const count = (why: string | null): void => {
    const lastMessage = what;
    times = why === null ? 0 : times + 1;
    what = why === null ? '' : `the supervisor cannot check ${subject}: ${why}`;
    if (what !== '' && what !== lastMessage) logLine(what);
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

/** The supervisor does not finish the deletion, because the data may be a backup that was restored to undo it. */
const unfinishedDeletion = (ca: string): Fault =>
  fault(
    'ca-half-deleted',
    `the deletion of Krill's CA ${ca} was interrupted, and its certificates may be revoked`,
    `finish it with "krillc delete --ca ${ca}"`,
  );
