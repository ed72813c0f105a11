import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { canonicalJson } from '@krillmanager/core';
import { readSettings } from './guard-settings.ts';
import type { KrillPaths } from './paths.ts';
import { refusalEveryMs, refusalMs } from './policy.ts';
import { report } from './records.ts';
import { RefusalAfterStart, StartRefusal } from './refusal.ts';
import type { Supervision } from './supervision.ts';

/**
 * Reports the refusal once, and waits: a container that restarts all the time would tell the operator less.
 * The wait ends as soon as another check has a different result, so that the next container starts at once.
 * @returns the container's exit code
 */
export async function refuse(
  { paths, log, signal }: Pick<Supervision, 'paths' | 'log' | 'signal'>,
  refusal: StartRefusal,
  checkAgain: () => Promise<unknown>,
): Promise<number> {
  const { faultCode: code, message: because, todo, startOver } = refusal;
  log(`Krill is not started: ${because}; ${todo}`);
  await writeFile(paths.waiting, because);
  const deadlineMs = performance.now() + refusalMs;
  let atMs = Date.now();
  do {
    await report(paths, { code, because, todo, startOver, atMs }).catch((error: unknown) =>
      log(String(error)),
    );
    await pause(refusalEveryMs, undefined, { signal }).catch(() => undefined);
    atMs = Date.now();
  } while (
    !signal.aborted &&
    performance.now() < deadlineMs &&
    (await stillApplies(refusal, paths, checkAgain))
  );
  return signal.aborted ? 0 : 1;
}

async function stillApplies(
  refusal: StartRefusal,
  paths: KrillPaths,
  checkAgain: () => Promise<unknown>,
): Promise<boolean> {
  if (refusal.settings !== undefined) {
    return (
      canonicalJson(await readSettings(paths).catch(() => null)) === canonicalJson(refusal.settings)
    );
  }
  if (refusal instanceof RefusalAfterStart) return true;
  const outcome = await checkAgain().catch((error: unknown) => error);
  return outcome instanceof StartRefusal && outcome.message === refusal.message;
}
