import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type Fault, fault } from '@krillmanager/core';
import { findEmptyFiles, findHalfDeleted, listCas } from '@krillmanager/krill-data';
import { checkup } from './checkup.ts';
import { steadyLooks } from './policy.ts';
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
  const check = checkup({ api, say, publishes, places, delayMs }, Date.now());
  let answered = 0;
  let empty: readonly string[] = [];
  let halfDeleted: readonly string[] = [];
  const search = async (): Promise<void> => {
    empty = await findEmptyFiles(places.data, over);
    halfDeleted = await findHalfDeleted(places.data, await listCas(places.data));
  };
  const look = async (): Promise<void> => {
    const troubles = await check();
    if (troubles !== null) answered += 1;
    // Krill runs with some kinds of damage. The search may take long, so no look waits for it.
    if (troubles !== null && answered === 1) void search().catch(() => undefined);
    const deletions = (await findHalfDeleted(places.data, halfDeleted)).map(unfinishedDeletion);
    if (answered === steadyLooks) await rm(places.ends, { force: true });
    const { faults, notes } = await ofOthers();
    await reportTroubles(
      places,
      [...(await repeatedEnds(places)), ...faults, ...deletions, ...(troubles ?? [])],
      empty,
      notes,
    );
  };
  for (;;) {
    // Unpublished changes of an earlier Krill are found at the second answer, so it comes early.
    const pauseMs = answered < 2 ? lookEveryMs / 4 : lookEveryMs;
    await pause(pauseMs, undefined, { signal: over }).catch(() => undefined);
    if (over.aborted) return;
    // Krill continues to run after any failure here, and the next look may succeed.
    await look().catch(() => undefined);
  }
}

/** The supervisor does not finish it, because the data may be a backup that was restored to undo it. */
const unfinishedDeletion = (ca: string): Fault =>
  fault(
    'ca-half-deleted',
    `the deletion of Krill's CA ${ca} was interrupted, and its certificates may be revoked`,
    `finish it with "krillc delete --ca ${ca}"`,
  );
