import type { VolumeFiles } from '@krillmanager/core';
import { type Argv, segmentsOf } from '@krillmanager/host';
import {
  startVolumeChild,
  type VolumeChild,
  type VolumeRequest,
  volumeError,
} from './volume-child.ts';

export interface VolumeFilesOptions {
  /** The mount point of the volume, for messages. */
  readonly root: string;
  /** The command that runs {@link runVolumeChild} for this root. */
  readonly child: Argv;
  /** The time limit of one call in milliseconds; 5 s if absent. */
  readonly timeoutMs?: number;
}

const callTimeoutMs = 5000;
/** Each hanging process uses memory. After this many, the next would hang too. */
const maxStuck = 3;

/** Accesses the volume through one child process, which is replaced if it misses a deadline. */
export function volumeFiles(options: VolumeFilesOptions): VolumeFiles {
  const ask = requestSender(options);
  const call =
    <Op extends keyof VolumeFiles>(op: Op) =>
    (...args: Parameters<VolumeFiles[Op]>) =>
      ask({ op, args }) as ReturnType<VolumeFiles[Op]>;
  return {
    read: call('read'),
    list: call('list'),
    remove: call('remove'),
    rename: call('rename'),
    directory: call('directory'),
    write: call('write'),
  };
}

function requestSender({ root, child, timeoutMs = callTimeoutMs }: VolumeFilesOptions) {
  const stuckChildren = new Set<VolumeChild>();
  let currentChild: VolumeChild | null = null;

  const abandon = (hangingChild: VolumeChild): void => {
    stuckChildren.add(hangingChild);
    void hangingChild.ended.then(() => stuckChildren.delete(hangingChild));
    hangingChild.kill('the volume does not answer');
  };

  return async (request: VolumeRequest) => {
    segmentsOf(request.args[0]); // Throws if the path could lead out of the volume.
    if (stuckChildren.size >= maxStuck)
      throw volumeError(root, request, `${stuckChildren.size} earlier calls hang`);
    if (currentChild === null || !currentChild.isAlive()) currentChild = startVolumeChild(child);
    const usedChild = currentChild;
    const reply = await usedChild.ask(request, timeoutMs);
    if (reply === null) {
      if (usedChild.isAlive()) abandon(usedChild);
      throw volumeError(root, request, `no answer within ${timeoutMs / 1000} s`);
    }
    if ('failed' in reply) throw volumeError(root, request, reply.failed);
    return reply.value;
  };
}
