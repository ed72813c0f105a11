/** The archive of commands has a file for each day and node. Through the mount, each costs several round trips, so a backup gets it from a brick. */
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Ip, minuteMs, onVolume, paths } from '@krillmanager/core';
import { type Route, runTar, withoutLinks } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { requestNode } from '@krillmanager/peers/cluster-port/request-node';

export const commandArchivePath = '/command-archive';

/** A full disk may leave a temporary file that cannot be read, because only one brick has it. */
export const temporaryFiles = ['lock.?', '.*', '*.new'];

/** Writes it as a tar archive. That is another process, because a volume may hang. */
const packCommands = (volume: string, take: (archive: Readable) => Promise<unknown>) =>
  runTar(
    [
      '--create',
      `--directory=${volume}`,
      ...temporaryFiles.map((pattern) => `--exclude=${pattern}`),
      onVolume.commands,
    ],
    // Exit code 1: a file was replaced meanwhile, and its whole former content was read.
    { take, accept: [1], timeoutMs: 30 * minuteMs },
  );

export const commandArchiveRoute =
  (brick: string = paths.brick): Route =>
  async (_query, response, signal) => {
    await withoutLinks(brick, (view) =>
      packCommands(view, (archive) => pipeline(archive, response, { signal, end: false })),
    );
    response.end();
  };

/** @returns undefined if that node does not give it, as with 2.0.0 */
export const fetchCommandArchive = (
  machine: AskingMachine,
  node: Ip,
): Promise<Buffer | undefined> =>
  requestNode(machine)(node, commandArchivePath, minuteMs)
    .then(buffer)
    .catch(() => undefined);
