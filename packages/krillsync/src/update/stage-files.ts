import { createHash } from 'node:crypto';
import { statSync, utimesSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { type DeltaReference, type FileReference, filesOf } from '@krillmanager/rrdp/notification';
import { objectTime } from '@krillmanager/rrdp/objects/object-time';
import { PublishFinder } from '@krillmanager/rrdp/publish-finder';
import type { ObjectSink } from '@krillmanager/rrdp/scan-objects';
import { refuse, SourceError } from '@krillmanager/rrdp/source-error';
import { type RsyncUri, showUri } from '@krillmanager/rrdp/uri';
import { SourceMoved } from '../krillsync-error.ts';
import { type SourceLimits, sourceLimits, timeAheadMaxSeconds } from '../limits.ts';
import { isUnusualPath } from '../rrdp/path-changes.ts';
import type { Setup } from '../setup.ts';
import {
  foreignContent,
  fromAnyOrigin,
  headBytes,
  nameWithLocation,
  type SourceFile,
} from '../source/source.ts';
import type { UpdateContext } from './find-plan.ts';
import { isPlaced, type StagedFile, versionFiles } from './rrdp-directory.ts';
import type { Copied } from './staging.ts';
import { type Fetched, openStaging } from './staging.ts';

/** The newest delta that cannot be offered, and why. Older deltas are useless without it. */
export interface LostDelta {
  readonly delta: DeltaReference;
  readonly error: SourceError;
}

/**
 * Copies the missing files of an offer to the staging directory and checks them. Files from an earlier
 * attempt are reused. Only the last try gives up a missing delta. Before that, the notification is read
 * again, because the source may have a new one.
 *
 * @param onSnapshot returns an observer for the snapshot while it is copied to a path.
 */
export async function stageFiles(
  setup: Setup,
  { offer: { notification: offered }, state, isLastTry }: UpdateContext,
  onSnapshot: (at: string) => Observer | undefined,
): Promise<{ files: readonly StagedFile[]; lost: LostDelta | undefined }> {
  const staging = openStaging(setup.rrdpDir, filesOf(offered));
  const sizes = offeredSizes({ ...sourceLimits, ...setup.limits });
  const fetch = (reference: FileReference): Promise<Fetched> =>
    fromAnyOrigin(setup.source, async (source) => {
      setup.stop.throwIfAborted();
      const at = staging.newPath();
      const observer = reference === offered.snapshot ? onSnapshot(at) : undefined;
      try {
        const copied = await stageFile({ ...setup, source }, reference, at, sizes, observer);
        staging.keep(reference, { at, ...copied });
        return { at, ...copied };
      } catch (error) {
        setup.stop.throwIfAborted();
        await observer?.discard?.();
        await rm(at, { force: true });
        throw error;
      }
    });
  /** @returns the file, and whether it has a usable time; undefined if it is placed already. */
  const stage = async (reference: FileReference) => {
    const isAlreadyPlaced = isPlaced(setup.rrdpDir, reference, state);
    const fetchedFile = isAlreadyPlaced
      ? undefined
      : (staging.take(reference) ?? (await fetch(reference)));
    sizes.take(reference.uri, fetchedFile?.size ?? state.files.get(reference.path)?.size ?? 0);
    if (!fetchedFile) return undefined;
    const { mtime = Infinity, mtimeMs = mtime * 1000, ...fetched } = fetchedFile;
    const hasTime = mtime <= setup.now() / 1000 + timeAheadMaxSeconds;
    return {
      file: { ...reference, ...fetched, ...(hasTime && { writtenAtMs: mtimeMs }) },
      hasTime,
    };
  };
  const snapshot = await stage(offered.snapshot);
  const files: StagedFile[] = snapshot ? [snapshot.file] : [];
  let lost: LostDelta | undefined;
  for (const delta of offered.deltas) {
    try {
      const staged = await stage(delta);
      if (!staged) continue;
      const { file, hasTime } = staged;
      const scan = (sink: ObjectSink) =>
        versionFiles(setup, offered, [file]).scanDelta(delta, sink);
      let hasUnusualPath: true | undefined;
      const check = (uri: RsyncUri) => {
        if (isUnusualPath(uri)) hasUnusualPath = true;
      };
      await scan({ publish: check, withdraw: check });
      if (!hasTime) setTime(file, await newestTime(scan));
      files.push({ ...file, hasUnusualPath });
    } catch (error) {
      const mayReturn = error instanceof SourceMoved && !isLastTry;
      if (!(error instanceof SourceError) || mayReturn) throw error;
      lost = { delta, error };
      break;
    }
  }
  if (snapshot && !snapshot.hasTime) {
    // Like Krill's own HTTP service, the source gives no time. It is computed from the content, so
    // that all nodes have the same: the time of the newest object in the newest delta or, without
    // deltas, in the snapshot.
    const allFiles = versionFiles(setup, offered, files);
    const [newest] = offered.deltas;
    const time =
      newest && newest !== lost?.delta
        ? statSync(allFiles.pathOf(newest)).mtimeMs / 1000
        : await newestTime((sink) => allFiles.scanSnapshot(sink));
    setTime(snapshot.file, time);
  }
  return { files, lost };
}

const setTime = ({ at }: StagedFile, seconds: number): void => utimesSync(at, seconds, seconds);

/** The time of the newest object, in seconds since 1970. Zero if there are no objects. */
async function newestTime(scan: (sink: ObjectSink) => Promise<void>): Promise<number> {
  let newest = 0;
  const publish = ({ path }: RsyncUri, content: Buffer) => {
    newest = Math.max(newest, objectTime(path, content));
  };
  await scan({ publish, withdraw() {} });
  return newest;
}

export interface Observer {
  /** Reports the position of a publish element, or of similar text in a comment. */
  publish(at: number): void;
  /** Reports how many bytes of the staged file can be read. */
  written(size: number): void;
  /** The file is damaged, so nothing that was made from it may stay. */
  discard?(): Promise<void>;
}

type OfferedSizes = ReturnType<typeof offeredSizes>;

/**
 * The maximum size of the next file: first of the snapshot, then of the deltas, newest first. The
 * deltas together must not be larger than the snapshot. The publication server should leave out the
 * oldest ones (RFC 8182, 3.3.2). If it does not, we do.
 */
function offeredSizes({ fileMaxBytes, deltasFreeBytes }: SourceLimits) {
  let [deltaBudget, remainingBytes] = [Infinity, Infinity];
  const require = (uri: string, size: number): void => {
    if (size <= Math.min(remainingBytes, fileMaxBytes)) return;
    const fault =
      remainingBytes < fileMaxBytes
        ? `makes the deltas larger than ${deltaBudget} bytes together`
        : `is larger than ${fileMaxBytes} bytes`;
    throw refuse(`${showUri(uri)} ${fault}`);
  };
  const take = (uri: string, size: number): void => {
    require(uri, size);
    // The first file is the snapshot. Its size sets the budget that the deltas use up.
    if (deltaBudget < Infinity) remainingBytes -= size;
    else remainingBytes = deltaBudget = Math.max(size, deltasFreeBytes);
  };
  return { require, take };
}

/**
 * Copies a snapshot or delta from the source to `path` and syncs it to disk. The file keeps the
 * source's mtime, so that Last-Modified and ETag are the same on every node.
 *
 * @throws SourceMoved if its hash is not that in the notification.
 */
async function stageFile(
  setup: Setup,
  reference: FileReference,
  path: string,
  sizes: OfferedSizes,
  observer: Observer | undefined,
): Promise<Copied> {
  await using file = await setup.source.open(reference.path).catch((cause: unknown) => {
    // This says nothing about the content, so a delta must not be remembered as invalid.
    const isDeltaError = cause instanceof SourceError && 'serial' in reference;
    throw isDeltaError ? new SourceMoved(cause.message, { cause }) : cause;
  });
  await using handle = await open(path, 'w', 0o644);
  const copied = await copy(setup, file, handle, reference, sizes, observer);
  await handle.chmod(0o644);
  if (file.mtime !== undefined) await handle.utimes(file.mtime, file.mtime);
  await handle.sync();
  return copied;
}

/** Hashing takes longest, so each chunk is written while it is hashed. */
async function copy(
  { stop, progress, limits }: Setup,
  file: SourceFile,
  handle: FileHandle,
  { uri, path, hash: expected }: FileReference,
  sizes: OfferedSizes,
  observer: Observer | undefined,
): Promise<Copied> {
  const { elementsMaxCount } = { ...sourceLimits, ...limits };
  const hashing = createHash('sha256');
  const finder = new PublishFinder((at) => observer?.publish(at));
  let size = 0;
  let head = Buffer.alloc(0);
  for await (const chunk of file.chunks()) {
    if (size === 0) head = Buffer.from(chunk.subarray(0, headBytes));
    size += chunk.length;
    sizes.require(uri, size);
    const writing = writeAll(handle, chunk);
    try {
      hashing.update(chunk);
      finder.write(chunk);
    } finally {
      await writing;
    }
    if (finder.count > elementsMaxCount) {
      throw refuse(`${showUri(uri)} has more than ${elementsMaxCount} elements`);
    }
    observer?.written(size);
    progress?.show(`${path}: ${Math.round(size / 1e6)} MB copied`);
    stop.throwIfAborted();
  }
  const hash = hashing.digest('hex');
  if (hash !== expected) {
    const why = foreignContent(head) ?? `has hash ${hash}, the notification says ${expected}`;
    throw new SourceMoved(`${nameWithLocation(uri, file.location)} ${why}`);
  }
  return { size, publishes: finder.count, mtime: file.mtime, mtimeMs: file.mtimeMs };
}

async function writeAll(handle: FileHandle, chunk: Buffer): Promise<void> {
  for (let at = 0; at < chunk.length;) {
    at += (await handle.write(chunk, at, chunk.length - at, null)).bytesWritten;
  }
}
