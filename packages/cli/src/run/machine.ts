import { existsSync, mkdirSync } from 'node:fs';
import { lstat, stat } from 'node:fs/promises';
import type { Writable } from 'node:stream';
import type { Role } from '@krillmanager/core';
import { type Ip, messageOf, type NewEvent, openDirectory, paths } from '@krillmanager/core';
import {
  installedRelease,
  leaveEvent,
  lockFile,
  readSecretFile,
  readSmallFile,
  requireRoot,
  runCommand,
  thisHolder,
  timeInName,
  withWorkDirectory,
} from '@krillmanager/host';
import { commandAdapters } from '@krillmanager/machine/command-adapters';
import { type Machine, openMachine } from '@krillmanager/machine/machine';
import { askControl } from '@krillmanager/peers/ask-control';
import type { StepEvent } from '@krillmanager/plan';
import { pino } from 'pino';
import { readRunbooks } from '../explain/read-runbooks.ts';
import { dryRunKrillsync } from '../init/dry-run-krillsync.ts';
import { getPublicCertificate } from '../init/public-certificate.ts';
import { withReleaseDirectory } from '../upgrade/change-release.ts';
import { openRelease } from '../upgrade/open-release.ts';
import { runInstalled, schemaOf, tryKrillOf } from '../upgrade/run-installed.ts';
import { onInterrupt } from './on-interrupt.ts';

/** Standard output or standard error. Only a terminal has columns. */
export type Stream = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/** A write stalls for seconds when a brick dies or heals. The agent tries again, but a command would fail. */
const volumeTimeoutMs = 30_000;

/**
 * All that a command knows of its server and does to it. Opening it changes nothing.
 * Tests give a command a server of the simulated cluster instead (simulation/src).
 */
export const openCommandMachine = (role?: Role): CommandMachine => ({
  ...addTerminalAndReleases(openMachine(role, { timeoutMs: volumeTimeoutMs })),
  inRole: openCommandMachine,
});

function addTerminalAndReleases(machine: Machine) {
  return {
    ...machine,
    ...commandAdapters(machine),

    stdout: process.stdout as Stream,
    stderr: process.stderr as Stream,
    environment: process.env as Readonly<Record<string, string | undefined>>,
    isRoot: process.getuid?.() === 0,
    requireRoot,
    onInterrupt,
    openLog,
    login,
    askControl: (node: Ip | null, path: string) => askControl(machine, node, path),
    recordEvent: async (event: NewEvent): Promise<void> => {
      // Without an installed release, no agent would take it.
      if (!existsSync(paths.release)) return;
      await machine.local.directory(paths.run, openDirectory).catch(() => undefined);
      await leaveEvent(machine.local, event);
      // The question makes the agent save it now, and not within a minute.
      askControl(machine, null, `/events?sinceMs=${event.atMs}`).catch(() => undefined);
    },
    /** Allows one changing command at a time on this server. */
    localLock: (command: string) => lockFile(`${paths.run}/init.lock`, thisHolder(command)),

    /** Reads a file that the operator has written. */
    readFile: readSmallFile,
    /** When anybody last wrote or moved a file, or the link to it. Unlike mtime, no copy carries that time over. */
    fileChangedAtMs: async (path: string) =>
      Math.max((await stat(path)).ctimeMs, (await lstat(path)).ctimeMs),
    /** Reads a file that only root may read. */
    readSecretFile,
    withWorkDirectory: <T>(use: (work: string) => Promise<T>) =>
      withWorkDirectory(paths.state, use),
    withReleaseDirectory,

    dryRunKrillsync,
    orderAcme: (log: (line: string) => void) =>
      getPublicCertificate(machine, { log }).then(() => null, messageOf),

    /** The release that is installed here, or the one in a directory. */
    release: installedRelease,
    readRunbooks,
    openRelease,
    schemaOf,
    tryKrillOf,
    installed: { run: runInstalled },
  };
}

export interface CommandMachine extends ReturnType<typeof addTerminalAndReleases> {
  /** This server in a role that `init` is about to give it. */
  readonly inRole: (role: Role) => CommandMachine;
}

/** Who has logged in. The kernel keeps that through any number of `sudo` and `su`; SUDO_USER has only the last step. */
async function login(): Promise<string> {
  const askKernel = () =>
    runCommand(['logname'], { timeoutMs: 2000 }).then(
      ({ stdout }) => stdout.trim(),
      () => '',
    );
  return (await askKernel()) || process.env['SUDO_USER'] || 'root';
}

/** One file for each plan, e.g. init-20261121-153012.jsonl. Plans and events contain no secrets. */
function openLog() {
  mkdirSync(paths.logs, { recursive: true, mode: 0o750 });
  const file = `${paths.logs}/init-${timeInName(new Date())}.jsonl`;
  const log = pino({ base: null }, pino.destination({ dest: file, sync: true, mode: 0o640 }));
  const write = (event: StepEvent): void => log[event.event === 'failed' ? 'error' : 'info'](event);
  return { file, write };
}
