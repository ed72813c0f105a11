import type { VolumeFiles } from '@krillmanager/core';
import type { Argv } from '@krillmanager/host';
import { partsOf } from '@krillmanager/host';
import {
  startVolumeChild,
  unanswered,
  type VolumeChild,
  type VolumeRequest,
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
  const ask = asker(options);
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

function asker({ root, child, timeoutMs = callTimeoutMs }: VolumeFilesOptions) {
  const stuck = new Set<VolumeChild>();
  let current: VolumeChild | null = null;

  const abandon = (hanging: VolumeChild): void => {
    stuck.add(hanging);
    void hanging.ended.then(() => stuck.delete(hanging));
    hanging.kill('the volume does not answer');
  };

  return async (request: VolumeRequest) => {
    partsOf(request.args[0]);
    if (stuck.size >= maxStuck) throw unanswered(root, request, `${stuck.size} earlier calls hang`);
    if (current === null || !current.isAlive()) current = startVolumeChild(child);
    const asked = current;
    const reply = await asked.ask(request, timeoutMs);
    if (reply === null) {
      if (asked.isAlive()) abandon(asked);
      throw unanswered(root, request, `no answer within ${timeoutMs / 1000} s`);
    }
    if ('failed' in reply) throw unanswered(root, request, reply.failed);
    return reply.value;
  };
}
