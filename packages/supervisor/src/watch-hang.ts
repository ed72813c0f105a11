import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { hardwareSigners, messageOf } from '@krillmanager/core';
import { actionsOf } from './actions.ts';
import { nothingToTell, silenceJudge, type Verdict } from './judge-silence.ts';
import { readActivity } from './krill-activity.ts';
import type { KrillProcess } from './krill-process.ts';
import { hangLookEveryMs } from './policy.ts';
import { replaceRecord } from './records.ts';
import type { Supervision, Task } from './supervision.ts';

/**
 * Kills a Krill that hangs, and reports a silent one to the agent, until Krill ends. Never rejects.
 * @returns whether it has killed Krill
 */
export async function watchHang(
  { places, api, say }: Pick<Supervision, 'places' | 'api' | 'say'>,
  { settings }: Pick<Task, 'settings'>,
  krill: Pick<KrillProcess, 'pid' | 'kill'>,
  over: AbortSignal,
): Promise<boolean> {
  const judge = silenceJudge(hangLookEveryMs, hardwareSigners(settings).length > 0);
  const hasAnswered = healthCheck(api.health);
  let last = nothingToTell;
  let isKilled = false;
  let failure = '';

  const replace = async (because: string): Promise<void> => {
    isKilled = true;
    krill.kill();
    actionsOf({ places, say }).record('krill-kill', `Krill hangs, and is killed: ${because}`);
    const note = `Krill hung here, and was replaced at ${new Date().toISOString()}: ${because}`;
    await replaceRecord(places.replaced, { notes: [note], atMs: Date.now() });
  };
  const tell = async ({ faults, notes, isBusy }: Verdict): Promise<void> => {
    if (isBusy) await writeFile(places.waiting, 'Krill is busy');
    else if (last.isBusy) await rm(places.waiting, { force: true });
    if (faults.length + notes.length === 0) await rm(places.silence, { force: true });
    else await replaceRecord(places.silence, { faults, notes, atMs: Date.now() });
  };
  const look = async (): Promise<void> => {
    const verdict = judge(hasAnswered() ? null : await readActivity(krill.pid));
    if (verdict.hangs !== undefined && !isKilled) await replace(verdict.hangs);
    if (verdict !== last) await tell(verdict);
    last = verdict;
  };
  const complain = (error: unknown): void => {
    if (!over.aborted && messageOf(error) !== failure)
      say(`cannot check whether Krill hangs: ${messageOf(error)}`);
    failure = messageOf(error);
  };

  while (await pause(hangLookEveryMs, true, { signal: over }).catch(() => false))
    await look().catch(complain);
  await tell(nothingToTell).catch(complain);
  return isKilled;
}

/**
 * Keeps one question open, so that a late answer counts, too.
 * @returns a function that says whether an answer has come since its last call
 */
function healthCheck(health: () => Promise<unknown>): () => boolean {
  let state: 'asked' | 'answered' | 'failed';
  const ask = (): void => {
    state = 'asked';
    health().then(
      () => (state = 'answered'),
      () => (state = 'failed'),
    );
  };
  ask();
  return () => {
    const found = state;
    if (found !== 'asked') ask();
    return found === 'answered';
  };
}
