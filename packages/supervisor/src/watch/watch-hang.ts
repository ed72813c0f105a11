import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { hardwareSigners, messageOf } from '@krillmanager/core';
import { actionsOf } from '../actions.ts';
import type { KrillProcess } from '../krill/krill-process.ts';
import { hangCheckEveryMs } from '../policy.ts';
import { replaceRecord } from '../records.ts';
import type { StartPlan, Supervision } from '../supervision.ts';
import { hangDetector, nothingToReport, type Verdict } from './detect-hang.ts';
import { readActivity } from './krill-activity.ts';

/**
 * Polls Krill's health until the signal aborts. If Krill does not answer, its threads' activity
 * shows whether it is busy or hung. A hung Krill is killed. The agent learns of both from files in
 * `paths`. Never rejects.
 * @returns whether it has killed Krill
 */
export async function watchHang(
  { paths, api, log }: Pick<Supervision, 'paths' | 'api' | 'log'>,
  { settings }: Pick<StartPlan, 'settings'>,
  krill: Pick<KrillProcess, 'pid' | 'kill'>,
  signal: AbortSignal,
): Promise<boolean> {
  const detectHang = hangDetector(hangCheckEveryMs, hardwareSigners(settings).length > 0);
  const hasAnswered = healthPoller(api.health);
  let lastVerdict = nothingToReport;
  let isKilled = false;
  let lastError = '';

  const killKrill = async (because: string): Promise<void> => {
    isKilled = true;
    krill.kill();
    actionsOf({ paths, log }).record('krill-kill', `Krill hangs, and is killed: ${because}`);
    const note = `Krill hung here, and was replaced at ${new Date().toISOString()}: ${because}`;
    await replaceRecord(paths.replaced, { notes: [note], atMs: Date.now() });
  };
  const report = async ({ faults, notes, isBusy }: Verdict): Promise<void> => {
    // While this file exists, Docker's health check passes without an answer from Krill.
    if (isBusy) await writeFile(paths.waiting, 'Krill is busy');
    else if (lastVerdict.isBusy) await rm(paths.waiting, { force: true });
    if (faults.length + notes.length === 0) await rm(paths.silence, { force: true });
    else await replaceRecord(paths.silence, { faults, notes, atMs: Date.now() });
  };
  const check = async (): Promise<void> => {
    const verdict = detectHang(hasAnswered() ? null : await readActivity(krill.pid));
    if (verdict.killReason !== undefined && !isKilled) await killKrill(verdict.killReason);
    if (verdict !== lastVerdict) await report(verdict);
    lastVerdict = verdict;
  };
  const logError = (error: unknown): void => {
    if (!signal.aborted && messageOf(error) !== lastError)
      log(`cannot check whether Krill hangs: ${messageOf(error)}`);
    lastError = messageOf(error);
  };

  while (await pause(hangCheckEveryMs, true, { signal }).catch(() => false))
    await check().catch(logError);
  await report(nothingToReport).catch(logError);
  return isKilled;
}

/**
 * Keeps one health request in flight, so that a late answer counts, too.
 * @returns a function that says whether an answer has come since its last call
 */
function healthPoller(health: () => Promise<unknown>): () => boolean {
  let state: 'asked' | 'answered' | 'failed';
  const sendRequest = (): void => {
    state = 'asked';
    health().then(
      () => (state = 'answered'),
      () => (state = 'failed'),
    );
  };
  sendRequest();
  return () => {
    const previousState = state;
    if (previousState !== 'asked') sendRequest();
    return previousState === 'answered';
  };
}
