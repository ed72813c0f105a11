import { mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { filesOf } from '@krillmanager/rrdp/notification';
import { compressedSuffix } from '@krillmanager/rrdp/uri';
import { syncDirectory } from '../durable.ts';
import { errorCode, KrillsyncError, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { readServed } from '../update/rrdp-directory.ts';
import { gzipWorkName } from '../update/staging.ts';
import { type CompressedFile, writeGzip } from './write-gzip.ts';

type CompressSetup = Pick<Setup, 'rrdpDir' | 'notification' | 'log' | 'stop'>;

interface SnapshotCache {
  previous?: CompressedFile;
}

/**
 * Makes a compressed copy of each served snapshot and delta, with the same mtime. This happens after clients
 * have the new version. The notification has no copy, because both could not be replaced at the same instant.
 *
 * @param cache keeps the last snapshot from one call to the next.
 * @throws KrillsyncError (local) if a copy cannot be written.
 */
export async function compressServed(setup: CompressSetup, cache: SnapshotCache = {}) {
  const { rrdpDir, notification, log, stop } = setup;
  const servedNotification = readServed(rrdpDir, notification, log)?.notification;
  let [files, bytes] = [0, 0];
  for (const { path } of servedNotification ? filesOf(servedNotification) : []) {
    if (stop.aborted) break;
    const isSnapshot = path === servedNotification?.snapshot.path;
    const size = await compressFile(setup, path, isSnapshot ? cache : {});
    if (size !== undefined) files += 1;
    bytes += size ?? 0;
  }
  rmSync(join(rrdpDir, gzipWorkName), { recursive: true, force: true });
  return { files, bytes };
}

/** @returns the size of the new copy; undefined if it exists already or the original is gone. */
async function compressFile({ rrdpDir, stop }: CompressSetup, path: string, cache: SnapshotCache) {
  const [source, target] = [join(rrdpDir, path), join(rrdpDir, path + compressedSuffix)];
  const stats = statSync(source, { throwIfNoEntry: false });
  if (!stats || statSync(target, { throwIfNoEntry: false })?.mtimeMs === stats.mtimeMs) {
    return undefined;
  }
  const workDir = join(rrdpDir, gzipWorkName);
  mkdirSync(workDir, { recursive: true });
  const tempFile = join(workDir, 'copy');
  await using input = await open(source);
  await using output = await open(tempFile, 'w', 0o644);
  const segments = await writeGzip(input, output, cache.previous, stop).catch((cause: unknown) => {
    throw new KrillsyncError('local', `${path} cannot be compressed: ${messageOf(cause)}`, {
      cause,
    });
  });
  await output.utimes(stats.mtimeMs / 1000, stats.mtimeMs / 1000);
  await output.sync();
  renameSync(tempFile, target);
  syncDirectory(dirname(target));
  cache.previous = { source, target, segments };
  return statSync(target).size;
}

/** Compresses new files on request, one at a time. */
export class Compressor {
  /** Totals since the start. The seconds are elapsed time, not processor time. */
  readonly counts = { files: 0, bytes: 0, seconds: 0 };
  readonly #setup: CompressSetup;
  readonly #cache: SnapshotCache = {};
  #currentRun: Promise<void> | undefined;
  #isRequested = false;

  constructor(setup: CompressSetup) {
    this.#setup = setup;
  }

  ask(): void {
    this.#isRequested = true;
    this.#currentRun ??= this.#run().finally(() => {
      this.#currentRun = undefined;
    });
  }

  async idle(): Promise<void> {
    await this.#currentRun;
  }

  async #run(): Promise<void> {
    const { log, stop } = this.#setup;
    while (this.#isRequested && !stop.aborted) {
      this.#isRequested = false;
      const beganMs = performance.now();
      try {
        const { files, bytes } = await compressServed(this.#setup, this.#cache);
        this.counts.files += files;
        this.counts.bytes += bytes;
      } catch (error) {
        // Clients get the uncompressed file. It is no problem if a file was removed meanwhile.
        if (!stop.aborted && errorCode(error) !== 'ENOENT') log.warn(messageOf(error));
      }
      this.counts.seconds += (performance.now() - beganMs) / 1000;
    }
  }
}
