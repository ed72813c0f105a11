import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { layout } from '../layout.ts';
import { fewCas } from '../start/tidy-data.ts';
import { readPending } from '../tasks.ts';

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
  const path = (name: string): string => join(data, layout.pendingTasks, name);
  for (const { name, kind, dueMs } of contacts) {
    if (dueMs > nowMs) await rename(path(name), path(`${nowMs}-${kind}`));
  }
}
