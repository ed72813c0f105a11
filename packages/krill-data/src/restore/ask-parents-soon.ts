import { fewCas } from '../start/tidy-data.ts';
import { readPending, reschedule } from '../tasks.ts';

/**
 * A restore leaves out the CAs' last contacts with their parents. Until the next one, which may be
 * over a day away, Krill's interface shows a CA as not connected. So these contacts become due.
 * With many CAs they would delay the first publication, and each start forgets them anyway.
 */
export async function askParentsSoon(data: string, nowMs: number): Promise<void> {
  const contacts = (await readPending(data)).filter(({ kind }) =>
    /^sync_.+_with_parent_/.test(kind),
  );
  if (contacts.length > fewCas) return;
  for (const task of contacts) if (task.dueMs > nowMs) await reschedule(data, task, nowMs);
}
