/** Runs rpki-client offline on a prepared cache, and parses its errors and statistics. */

import { type ExecFileException, execFile } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasCode, KrillsyncError, messageOf } from '../krillsync-error.ts';
import { childEnv } from '../update/gate.ts';

const runMaxMinutes = 15;

export interface ObjectFault {
  /** Below the cache: `host/module/a.roa`. */
  readonly path: string;
  readonly what: string;
}

export interface ValidatorRun {
  readonly faults: readonly ObjectFault[];
  readonly validCertificates: number;
  readonly validManifests: number;
}

/**
 * Validates the objects in `dir/cache` with some TALs, without network access. The options allow
 * only rsync, and replace it by a program that copies nothing. So rpki-client uses the cache. Its
 * option -n is no alternative: version 8.2 (Debian 12) then crashes at the first manifest that is
 * missing or invalid.
 *
 * @returns a `ValidatorRun`, or a string that says why the run gave no result.
 * @throws KrillsyncError (local) if it cannot be started; an AbortError once `stop` is aborted.
 */
export async function runRpkiClient(dir: string, tals: readonly string[], stop: AbortSignal) {
  const [cache, output] = [join(dir, 'cache'), join(dir, 'output')];
  // If rpki-client starts as root, it changes to another user. That user must read and write there.
  for (const path of [dir, cache, output]) chmodSync(path, 0o777);
  const offline = ['-R', '-e', '/bin/false'];
  const args = [...offline, '-j', '-d', cache, ...tals.flatMap((tal) => ['-t', tal]), output];
  const options = { env: childEnv(), timeout: runMaxMinutes * 60_000, maxBuffer: 64 * 1024 * 1024 };
  const { promise, resolve } = Promise.withResolvers<[ExecFileException | null, string]>();
  execFile('rpki-client', args, { ...options, signal: stop }, (error, _, stderr) =>
    resolve([error, stderr]),
  );
  const [error, stderr] = await promise;
  if (hasCode(error, ['ENOENT', 'EACCES']))
    throw new KrillsyncError('local', `cannot run rpki-client: ${messageOf(error)}`, {
      cause: error,
    });
  stop.throwIfAborted();
  const stderrLines = stderr.split('\n').filter((line) => line !== '');
  if (error) return `rpki-client ${describeExit(error, stderrLines)}`;
  const counts = readValidCounts(join(output, 'json'));
  return counts
    ? { faults: stderrLines.flatMap(parseFaultLine), ...counts }
    : 'rpki-client left no result';
}

/** rpki-client has several processes. If one is killed, another one reports it. */
function describeExit(
  { killed: hasTimedOut, signal, code }: ExecFileException,
  stderrLines: readonly string[],
): string {
  if (hasTimedOut) return `took more than ${runMaxMinutes} minutes`;
  const lastMessage =
    stderrLines.findLast((line) => /terminated signal/.test(line)) ?? stderrLines.at(-1);
  const why = lastMessage?.replace(/^(rpki-client: )+/, '') ?? `exit code ${code}`;
  const isKilled = signal === 'SIGKILL' || /signal 9\b/.test(why);
  if (isKilled) return 'was killed, as happens when memory is short';
  return signal ? `was killed by ${signal}` : `failed: ${why}`;
}

/** A line such as "rpki-client: host/module/a.roa: what is wrong". */
function parseFaultLine(line: string): readonly ObjectFault[] {
  const [, path, what] = /^rpki-client: ([^\s:]+(?::\d+)?\/[^\s:]+): (.+)$/.exec(line) ?? [];
  return path === undefined || what === undefined ? [] : [{ path, what }];
}

function readValidCounts(path: string) {
  try {
    const { metadata } = JSON.parse(readFileSync(path, 'utf8'));
    const count = (name: string): number => Number(metadata[name] ?? 0);
    const failedManifests = count('failedmanifests') + count('stalemanifests');
    return {
      validCertificates: count('certificates') - count('invalidcertificates'),
      validManifests: count('manifests') - failedManifests,
    };
  } catch {
    return undefined;
  }
}
