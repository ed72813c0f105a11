import { hostname } from 'node:os';
import { exitCodes, minuteMs, repairOfBricks, UserError, waitAWhile } from '@krillmanager/core';
import {
  type HeldLock,
  isProcessRunning,
  type LockHolder,
  type RefusedLock,
} from '@krillmanager/host';
import type { HeldVolumeLock } from '@krillmanager/storage/volume/volume-lock';
import type { CommandMachine } from './machine.ts';

export type ClusterLock = Awaited<ReturnType<typeof takeLock>>;

/**
 * Makes sure that only one command at a time changes the cluster. One lock is on this server. The
 * other one is on the volume and counts for all nodes.
 * @throws UserError (exit 4) that names the command that holds the lock
 */
export async function takeLock(command: string, machine: CommandMachine, { isLocal = false } = {}) {
  const { mount, volumeLock } = machine;
  const localLock = await takeLocalLock(command, machine);
  let heldVolumeLock: HeldVolumeLock | null = null;
  const release = async (): Promise<void> => {
    await heldVolumeLock?.release();
    await localLock.release();
  };
  const lockVolume = async (): Promise<void> => {
    heldVolumeLock ??= await take(volumeLock(command), machine);
  };
  try {
    const { mounted, answering } = await mount.state();
    if (mounted && answering && !isLocal) await lockVolume();
  } catch (error) {
    await release();
    throw error;
  }
  const mountAndLock = async (volume: string): Promise<void> => {
    await mount.mount(volume);
    await lockVolume();
  };
  const unlockAndUnmount = async (): Promise<void> => {
    await heldVolumeLock?.release();
    heldVolumeLock = null;
    await mount.unmount();
  };
  return {
    /** It also takes the volume's lock as soon as the volume is mounted. */
    mount: { ...mount, mount: mountAndLock, unmount: unlockAndUnmount },
    /** Renews the volume's lock if it is held. @throws UserError if it was lost */
    renew: async () => heldVolumeLock?.renew(),
    release,
  };
}

/** Locks this server only. @throws UserError (exit 4) that names the command that holds the lock */
export const takeLocalLock = (command: string, machine: CommandMachine) =>
  take(machine.localLock(command), machine);

const repairTimeoutMs = 10 * minuteMs;

/** Other hosts see a new holder's name, or that a killed holder has exited, only after a moment. */
const holderNameTimeoutMs = 3000;

interface Lock<Held extends HeldLock> {
  tryLock(): Promise<Held | RefusedLock>;
}

async function take<Held extends HeldLock>(
  lock: Lock<Held>,
  { clock, stderr }: CommandMachine,
): Promise<Held> {
  let attempt = await lock.tryLock();
  const isDecided = (): boolean =>
    attempt.held || (attempt.holder !== null && !hasExited(attempt.holder));
  const tryAgain = async (): Promise<boolean> => {
    attempt = await lock.tryLock();
    return isDecided();
  };
  if (!isDecided())
    await waitAWhile(tryAgain, { clock, timeoutMs: holderNameTimeoutMs, everyMs: 250 });
  const isRepairing = (): boolean => !attempt.held && attempt.holder?.command === repairOfBricks;
  if (isRepairing()) {
    stderr.write(`Waiting for the ${repairOfBricks} …\n`);
    const hasEnded = async (): Promise<boolean> => (await tryAgain()) && !isRepairing();
    await waitAWhile(hasEnded, { clock, timeoutMs: repairTimeoutMs, everyMs: 2000 });
  }
  if (attempt.held) return attempt;
  const { holder } = attempt;
  const who =
    holder === null
      ? 'another run'
      : `"${holder.command}" (process ${holder.pid} on ${holder.host}, since ${new Date(holder.sinceMs).toISOString()})`;
  throw new UserError(`${who} is changing the cluster`, {
    hint: 'wait until it is done, then run this command again',
    exitCode: exitCodes.locked,
  });
}

/** A separate process holds the lock on the volume. It exits a moment after the command. */
function hasExited({ host, pid }: LockHolder): boolean {
  return host === hostname() && !isProcessRunning(pid);
}
