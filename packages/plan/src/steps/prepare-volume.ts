/**
 * Prepares a new volume for the cluster's records. On GlusterFS, mkdir is not atomic:
 * - If another host looks the name up meanwhile, it can fail on one brick. That does no harm only
 *   while the client is connected to all of them. The agents already poll for the settings.
 * - If two hosts create one directory at once, the bricks can get different GFIDs: a split-brain.
 *   Repeating a failed mkdir while a brick is away can do that, too.
 */
import { onVolume, openDirectory, waitAWhile } from '@krillmanager/core';
import type { StepContext } from './handler.ts';

/** All agents write below these directories, so the master creates them first. */
const sharedDirectories = [onVolume.nodes, onVolume.requests, onVolume.status];

/** A client retries every few seconds. A brick that stays away is left to the steps that report it. */
const connectTimeoutMs = 20_000;

export async function prepareVolume({ ports, desired, progress }: StepContext): Promise<void> {
  const { mount, files, clock } = ports;
  const isConnected = async (): Promise<boolean> => {
    if ((await mount.connectedBricks()).length >= desired.volume.bricks.length) return true;
    progress('waiting until the mount is connected to all bricks');
    return false;
  };
  await waitAWhile(isConnected, { clock, timeoutMs: connectTimeoutMs, everyMs: 250 });
  for (const directory of sharedDirectories) await files.directory(directory, openDirectory);
}
