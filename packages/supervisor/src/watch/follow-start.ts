import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { listCas } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';
import { maxStallMs, progressEveryMs } from '../policy.ts';
import { replaceRecord } from '../records.ts';

/**
 * Reports the progress of a starting Krill to the agent, until Krill answers or exits. Never rejects.
 * @param describe if its text changes, Krill has made progress
 * @returns a signal that aborts if Krill makes no progress for long
 */
export function followStart(
  describe: () => Promise<string>,
  { start }: Pick<KrillPaths, 'start'>,
  signal: AbortSignal,
  timeoutMs = maxStallMs,
): AbortSignal {
  const stall = new AbortController();
  const follow = async (): Promise<void> => {
    let lastProgress = '';
    let progressedAt = performance.now();
    while (!signal.aborted) {
      // The volume may be silent, and this process may be ending.
      const done = await describe().catch(() => lastProgress);
      if (done !== lastProgress) progressedAt = performance.now();
      lastProgress = done;
      if (performance.now() - progressedAt >= timeoutMs) {
        stall.abort(new Error(`it has done nothing for ${timeoutMs / 1000} s (${done})`));
        break;
      }
      await replaceRecord(start, { done, atMs: Date.now() }).catch(() => undefined);
      await pause(progressEveryMs, undefined, { signal }).catch(() => undefined);
    }
    await rm(start, { force: true }).catch(() => undefined);
  };
  void follow();
  return stall.signal;
}

/** The unit in which the kernel reports CPU time. */
const ticksPerSecond = 100;
const megabyte = 1_000_000;

/**
 * The progress in words. A change of the text means that Krill has made progress.
 * @throws Error if the process has exited
 */
export async function describeStart(pid: number, proc = '/proc'): Promise<string> {
  const work = await workOf(pid, proc);
  return work.length === 0 ? 'Krill is starting' : `Krill is starting: ${work.join(', ')}`;
}

/** Leaves out what is still zero: that would read as if Krill did nothing. */
async function workOf(pid: number, proc = '/proc'): Promise<readonly string[]> {
  const [stat = '', io = ''] = await Promise.all(
    ['stat', 'io'].map((name) => readFile(join(proc, String(pid), name), 'utf8')),
  );
  // Fields after the name, which may contain anything. The 12th and 13th are user and system time.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const seconds = (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
  // A multiple of ten, because even a waiting Krill uses a second now and then.
  const roundedSeconds = 10 * Math.floor(seconds / 10);
  const megabytes = (name: string): number =>
    Math.floor(Number(new RegExp(`^${name}: (\\d+)$`, 'm').exec(io)?.[1]) / megabyte);
  return [
    `${megabytes('rchar')} MB read`,
    `${megabytes('wchar')} MB written`,
    `${roundedSeconds} s of CPU time`,
  ].filter((count) => !count.startsWith('0 '));
}

/** The same for a Krill that creates a test bed with this many CAs. */
export async function describeTestbed(pid: number, data: string, cas: number): Promise<string> {
  // One more CA is the parent of the others.
  const createdCas = await listCas(data).catch(() => []);
  const done = Math.max(0, createdCas.length - 1);
  return [`Krill is creating its test bed: ${done} of ${cas} CAs`, ...(await workOf(pid))].join(
    ', ',
  );
}
