/**
 * Validates a new RRDP version (the candidate) before clients get it. Its objects are written to a
 * temporary cache, and rpki-client validates that offline with the operator's trust anchors.
 *
 * Only errors about this repository count, because no other is in the cache. Expired objects of
 * single publishers only cause a warning. An invalid version is refused only with
 * `--tal-reject-invalid`.
 */

import { type ExecFileException, execFile } from 'node:child_process';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Options } from '../command/options.ts';
import { makeDirectories } from '../durable.ts';
import { errorCode, KrillsyncError, messageOf, refuse } from '../krillsync-error.ts';
import { findRepeated, lastEntries } from '../rrdp/repeated-uris.ts';
import type { RsyncUri } from '../rrdp/uri.ts';
import type { Setup } from '../setup.ts';
import { treePath, treeWriter } from '../tree/tree-writer.ts';
import { type Candidate, childEnv, type Gate } from '../update/gate.ts';
import { findAnchorErrors, placeAnchors, readTal } from './trust-anchors.ts';

/** A `fault` can refuse the version. A `note` is only logged. */
interface ValidationResult {
  readonly fault?: string;
  readonly note?: string;
}

/**
 * @returns a check that throws to refuse a candidate.
 * @throws KrillsyncError (usage) if a file is not a TAL.
 */
export function rpkiClientGate(options: Options): Gate {
  options.tals.forEach(readTal);
  let lastNote: string | undefined;
  return async (setup, candidate) => {
    const { session, serial } = candidate.files.notification;
    const { fault, note } = await validate(options, setup, candidate);
    if (fault !== undefined) {
      const message = `session ${session} serial ${serial} ${fault}`;
      if (options.talRejectInvalid) throw refuse(message);
      setup.log.warn(message);
    }
    // A daemon logs a lasting problem once, not for each serial.
    if (note !== undefined && note !== lastNote) {
      setup.log.warn(`session ${session} serial ${serial} ${note}`);
    }
    lastNote = note;
  };
}

async function validate(
  options: Options,
  setup: Setup,
  { files }: Candidate,
): Promise<ValidationResult> {
  const { snapshot } = files.notification;
  const dir = join(setup.stateDir, '.validation');
  rmSync(dir, { recursive: true, force: true });
  for (const part of ['cache', 'output']) makeDirectories(join(dir, part));
  try {
    const cacheWriter = createCacheWriter(join(dir, 'cache'));
    const repeatedUris = await findRepeated(files.pathOf(snapshot), snapshot.uri, setup.stop);
    await files.scanSnapshot(lastEntries(cacheWriter, repeatedUris));
    const missingAnchors: string[] = [];
    const anchors = await placeAnchors(dir, options, missingAnchors);
    if (missingAnchors.length > 0) return notValidated(missingAnchors);
    const tals = anchors.map(({ file }) => file);
    const run = await runRpkiClient(dir, tals, setup.stop);
    if (typeof run === 'string') return notValidated([run]);
    const anchorErrors = findAnchorErrors(anchors, run);
    return anchorErrors.length > 0 ? notValidated(anchorErrors) : evaluateRun(cacheWriter, run);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

const notValidated = (reasons: readonly string[]): ValidationResult => ({
  fault: `was not validated: ${summarise(reasons)}`,
});

function evaluateRun(
  cacheWriter: CacheWriter,
  { faults, manifests }: ValidatorRun,
): ValidationResult {
  const { invalid, outdated } = cacheWriter.classifyFaults(faults);
  // If most of the repository has expired, the whole copy is old. Then it is not a matter of single
  // publishers.
  const isMostlyExpired = outdated.length > manifests;
  const errors = isMostlyExpired ? [...invalid, ...outdated] : invalid;
  if (errors.length > 0) return { fault: `is not valid: ${summarise(errors)}` };
  if (manifests === 0)
    return { note: 'was not judged: no given trust anchor leads to its objects' };
  return outdated.length > 0
    ? { note: `has objects that are not valid any more: ${summarise(outdated)}` }
    : {};
}

function summarise([first = '', ...more]: readonly string[]): string {
  return more.length === 0 ? first : `${first} (and ${more.length} more)`;
}

type CacheWriter = ReturnType<typeof createCacheWriter>;

/** Writes a repository's objects, and ignores reports about those of other repositories. */
function createCacheWriter(root: string) {
  const writer = treeWriter(root, true);
  const directories = new Set<string>();
  const modules = new Set<string>();
  return {
    ...writer,
    publish(uri: RsyncUri, content: Buffer): void {
      writer.publish(uri, content);
      directories.add(posix.dirname(treePath(uri, true)));
      modules.add(`${uri.authority}/${uri.module}`);
    },
    classifyFaults(faults: readonly ObjectFault[]) {
      const faultsByPath = Map.groupBy(faults, ({ path }) => path);
      const invalid: string[] = [];
      /** Objects that their publishers no longer renew. They harm no client. */
      const outdated: string[] = [];
      for (const [path, [first, ...more]] of faultsByPath) {
        const isDirectoryEmpty = !directories.has(posix.dirname(path));
        const isOfOtherRepository = isDirectoryEmpty && !modules.has(moduleOf(path));
        if (!first || isOfOtherRepository) continue;
        const hasExpired = [first, ...more].some(({ what }) => /\bexpired\b/i.test(what));
        (isDirectoryEmpty || hasExpired ? outdated : invalid).push(`${path}: ${first.what}`);
      }
      return { invalid, outdated };
    },
  };
}

const moduleOf = (path: string): string => path.split('/', 2).join('/');

const validator = 'rpki-client';
const runMaxMinutes = 15;

interface ObjectFault {
  /** Below the cache: `host/module/a.roa`. */
  readonly path: string;
  readonly what: string;
}

export interface ValidatorRun {
  readonly faults: readonly ObjectFault[];
  /** The numbers of valid certificates and of valid manifests. */
  readonly certificates: number;
  readonly manifests: number;
}

/**
 * Validates the objects in `dir/cache` with some TALs, without network access. The options allow
 * only rsync, and replace it by a program that copies nothing. So rpki-client uses the cache. Its
 * option -n is no alternative: version 8.2 (Debian 12) then crashes at the first manifest that is
 * missing or invalid.
 *
 * @returns the reason if it validated nothing.
 * @throws KrillsyncError (local) if it cannot be started; an AbortError once `stop` is aborted.
 */
async function runRpkiClient(dir: string, tals: readonly string[], stop: AbortSignal) {
  const [cache, output] = [join(dir, 'cache'), join(dir, 'output')];
  // If rpki-client starts as root, it changes to another user. That user must read and write there.
  for (const path of [dir, cache, output]) chmodSync(path, 0o777);
  const offline = ['-R', '-e', '/bin/false'];
  const args = [...offline, '-j', '-d', cache, ...tals.flatMap((tal) => ['-t', tal]), output];
  const { error, stderrLines } = await execRpkiClient(args, stop);
  stop.throwIfAborted();
  if (error) return `rpki-client ${describeExit(error, stderrLines)}`;
  const counts = readValidCounts(join(output, 'json'));
  return counts
    ? { faults: stderrLines.flatMap(parseFaultLine), ...counts }
    : 'rpki-client left no result';
}

function execRpkiClient(
  args: readonly string[],
  signal: AbortSignal,
): Promise<{ error: ExecFileException | null; stderrLines: readonly string[] }> {
  const timeout = runMaxMinutes * 60_000;
  const options = { env: childEnv(), timeout, signal, maxBuffer: 64 * 1024 * 1024 };
  return new Promise((resolve, reject) => {
    execFile(validator, args, options, (error, _, stderr) => {
      if (error && ['ENOENT', 'EACCES'].includes(errorCode(error) ?? '')) {
        const message = `cannot run rpki-client: ${messageOf(error)}`;
        return reject(new KrillsyncError('local', message, { cause: error }));
      }
      resolve({ error, stderrLines: stderr.split('\n').filter((line) => line !== '') });
    });
  });
}

/** rpki-client has several processes. If one is killed, another one reports it. */
function describeExit(
  { killed, signal, code }: ExecFileException,
  stderrLines: readonly string[],
): string {
  if (killed) return `took more than ${runMaxMinutes} minutes`;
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

function readValidCounts(
  path: string,
): Pick<ValidatorRun, 'certificates' | 'manifests'> | undefined {
  try {
    const { metadata } = JSON.parse(readFileSync(path, 'utf8'));
    const count = (name: string): number => Number(metadata[name] ?? 0);
    const failedManifests = count('failedmanifests') + count('stalemanifests');
    return {
      certificates: count('certificates') - count('invalidcertificates'),
      manifests: count('manifests') - failedManifests,
    };
  } catch {
    return undefined;
  }
}
