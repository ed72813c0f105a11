import { existsSync } from 'node:fs';
import { lstat, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { messageOf, paths, type VolumeFiles } from '@krillmanager/core';
import {
  confinedFiles,
  errorCode,
  type HeldLock,
  type LockHolder,
  lockFile,
  segmentsOf,
} from '@krillmanager/host';
import { parseLine, type VolumeReply, type VolumeRequest } from './volume-child.ts';

export interface VolumeChildOptions {
  /** Refuses every request while nothing is mounted at the root. */
  readonly mounted: boolean;
}

/**
 * The main function of the process that accesses the volume. Standard input has one request a line, and
 * standard output one reply a line. The process exits when its input closes. Its first line shows that
 * it has started. This process may hang, so that its parent does not.
 */
export async function runVolumeChild(root: string, { mounted }: VolumeChildOptions): Promise<void> {
  const volume = { files: confinedFiles(root), locks: new Map<string, HeldLock>(), root, mounted };
  sendReply({ value: null });
  for await (const line of createInterface({ input: process.stdin })) {
    const request = parseLine<VolumeRequest>(line);
    // The parent was killed while it wrote, so no process waits for the reply.
    if (request === null) return;
    sendReply(await answer(volume, request));
  }
}

const sendReply = (reply: VolumeReply): void =>
  void process.stdout.write(`${JSON.stringify(reply)}\n`);

interface Volume extends VolumeChildOptions {
  readonly files: VolumeFiles;
  /** By path. Node would close a file without a reference, which would free its lock. */
  readonly locks: Map<string, HeldLock>;
  readonly root: string;
}

async function answer(volume: Volume, { op, args }: VolumeRequest): Promise<VolumeReply> {
  try {
    const [path, holder] = args;
    if (op === 'lookUp')
      return {
        value: await lstat(join(volume.root, ...segmentsOf(path))).then(() => null, errorCode),
      };
    if (volume.mounted) await assertMounted(volume.root);
    if (op === 'lock') return { value: await takeLock(volume, path, holder as LockHolder) };
    return { value: await Reflect.apply(volume.files[op], volume.files, args) };
  } catch (error) {
    return { failed: messageOf(error) };
  }
}

/** The lock is held until the parent kills this process. */
async function takeLock({ root, locks }: Volume, path: string, holder: LockHolder) {
  await locks
    .get(path)
    ?.release()
    .catch(() => undefined);
  locks.delete(path);
  const attempt = await lockFile(join(root, ...segmentsOf(path)), holder).tryLock();
  if (!attempt.held) return attempt;
  locks.set(path, attempt);
  return null;
}

async function assertMounted(root: string): Promise<void> {
  const [rootStats, parentStats] = await Promise.all([stat(root), stat(dirname(root))]);
  if (rootStats.dev === parentStats.dev) throw new Error(`no volume is mounted at ${root}`);
}

export async function volumeChildMain(): Promise<number> {
  // A mirror has its locks in a local directory.
  const isMirror = existsSync(paths.mirror);
  await runVolumeChild(isMirror ? paths.mirror : paths.volume, { mounted: !isMirror });
  return 0;
}
