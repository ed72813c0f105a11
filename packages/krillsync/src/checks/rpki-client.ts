/**
 * Validates a new RRDP version (the candidate) before clients get it. Its objects are written to a
 * temporary cache, and rpki-client validates that offline with the operator's trust anchors.
 *
 * Only errors about this repository count, because no other is in the cache. Expired objects of
 * single publishers only cause a warning. An invalid version is refused only with
 * `--tal-reject-invalid`.
 */

import { rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { RsyncUri } from '@krillmanager/rrdp/uri';
import type { Options } from '../command/options.ts';
import { makeDirectories } from '../durable.ts';
import { findRepeated, lastEntries } from '../rrdp/repeated-uris.ts';
import type { Candidate, Gate, Setup } from '../setup.ts';
import { treePath, treeWriter } from '../tree/tree-writer.ts';
import { type ObjectFault, runRpkiClient, type ValidatorRun } from './run-rpki-client.ts';
import { readTal } from './tal.ts';
import { findAnchorErrors, placeAnchors } from './trust-anchors.ts';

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
    // If the snapshot repeats a URI, its last entry wins, as in RRDP clients that accept this.
    const repeatedUris = await findRepeated(files.pathOf(snapshot), snapshot.uri, setup.stop);
    await files.scanSnapshot(lastEntries(cacheWriter, repeatedUris));
    const missingAnchors: string[] = [];
    const anchors = await placeAnchors(dir, options, missingAnchors);
    if (missingAnchors.length > 0) return notValidated(missingAnchors);
    const tals = anchors.map(({ file }) => file);
    const run = await runRpkiClient(dir, tals, setup.stop);
    // A string is the reason why rpki-client has validated nothing.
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
  { faults, validManifests }: ValidatorRun,
): ValidationResult {
  const { invalid, outdated } = cacheWriter.classifyFaults(faults);
  // Each working CA has one valid manifest, and an expired CA shows as about one outdated object. If
  // the expired ones are the majority, the whole copy is old, and not just single publishers.
  const isMostlyExpired = outdated.length > validManifests;
  const errors = isMostlyExpired ? [...invalid, ...outdated] : invalid;
  if (errors.length > 0) return { fault: `is not valid: ${summarise(errors)}` };
  if (validManifests === 0)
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
  // rpki-client's cache has the layout HOST/MODULE/PATH.
  const includesHost = true;
  const writer = treeWriter(root, includesHost);
  const directories = new Set<string>();
  const modules = new Set<string>();
  return {
    ...writer,
    publish(uri: RsyncUri, content: Buffer): void {
      writer.publish(uri, content);
      directories.add(posix.dirname(treePath(uri, includesHost)));
      modules.add(`${uri.authority}/${uri.module}`);
    },
    classifyFaults(faults: readonly ObjectFault[]) {
      const faultsByPath = Map.groupBy(faults, ({ path }) => path);
      const invalid: string[] = [];
      /** Objects that their publishers no longer renew. They harm no client. */
      const outdated: string[] = [];
      for (const [path, [first, ...more]] of faultsByPath) {
        const hasPublishedDirectory = directories.has(posix.dirname(path));
        const isOfThisRepository = hasPublishedDirectory || modules.has(moduleOf(path));
        if (!first || !isOfThisRepository) continue;
        // A certificate still points to this directory, but its CA publishes nothing there.
        const isAbandoned = !hasPublishedDirectory;
        const hasExpired = [first, ...more].some(({ what }) => /\bexpired\b/i.test(what));
        const message = `${path}: ${first.what}`;
        if (isAbandoned || hasExpired) outdated.push(message);
        else invalid.push(message);
      }
      return { invalid, outdated };
    },
  };
}

const moduleOf = (path: string): string => path.split('/', 2).join('/');
