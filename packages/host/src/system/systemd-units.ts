import { readlink } from 'node:fs/promises';
import { messageOf, type Units, UserError } from '@krillmanager/core';
import { syncFileSystem } from '../files/host-files.ts';
import type { Argv } from '../programs/start-program.ts';
import { runCommand } from '../run.ts';
import { explainUnit } from './unit-failure.ts';

const unitTimeoutMs = 90_000;

export const systemctl = (...words: readonly string[]): Argv => ['systemctl', ...words];

/** Exit codes of `is-active` for inactive, failed and unknown units (LSB's status codes). */
const notActive = [1, 2, 3, 4];

/** Controls systemd through `systemctl`. @throws UserError with systemctl's message. */
export function systemdUnits(): Units {
  const run = async (...words: readonly string[]): Promise<void> =>
    void (await runCommand(systemctl(...words), { timeoutMs: unitTimeoutMs }));
  const change = async (verb: 'enable' | 'disable', unit: string): Promise<void> => {
    await run(verb, '--now', unit);
    // systemctl does not write its links to the disk.
    await syncFileSystem('/etc/systemd/system');
  };
  return {
    isActive: async (unit) => {
      const argv = systemctl('is-active', '--quiet', unit);
      return (await runCommand(argv, { accept: notActive })).exitCode === 0;
    },
    enable: (unit) => change('enable', unit).catch(addReason(unit)),
    restart: (unit) => run('restart', unit).catch(addReason(unit)),
    disable: (unit) => change('disable', unit),
  };
}

/** systemctl's own message only points to the journal. */
const addReason =
  (unit: string) =>
  async (cause: unknown): Promise<never> => {
    const reason =
      /Job for .* failed/.test(messageOf(cause)) && (await explainUnit(unit).catch(() => null));
    throw reason ? new UserError(`${unit} does not start: ${reason}`, { cause }) : cause;
  };

/** The messages of sd_notify(3) that this product uses. */
export type SystemdState = 'READY=1' | 'WATCHDOG=1' | 'STOPPING=1' | `STATUS=${string}`;

/**
 * Notifies systemd through its own program, because Node does not support unix datagrams. The unit
 * needs NotifyAccess=all. Does nothing if systemd does not expect messages.
 */
export async function notifySystemd(state: SystemdState): Promise<void> {
  if (process.env['NOTIFY_SOCKET'] === undefined) return;
  await runCommand(['systemd-notify', state], { timeoutMs: 5000 });
}

/** What {@link rememberedSince} reads from the machine. */
const thisMachine = {
  /** systemd keeps the id of a unit's start here, in a link that exists until the unit ends. */
  links: '/run/systemd/units',
  /** When a unit became active, in microseconds of CLOCK_MONOTONIC; 0 if it is not active. */
  activeSinceMicros: async (unit: string) => {
    const property = '--property=ActiveEnterTimestampMonotonic';
    return Number((await runCommand(systemctl('show', '--value', property, unit))).stdout.trim());
  },
  /** CLOCK_MONOTONIC, as in systemd's timestamps. systemd's dates are text in local time. */
  monotonicMicros: () => Number(process.hrtime.bigint() / 1000n),
  nowMs: Date.now,
};

/**
 * When a unit became active, in milliseconds since the epoch; 0 if it is not active. systemd is
 * asked only once for each start, because each question starts a process. The monotonic time is
 * kept, because the wall clock may change later, and newer start times are compared with this one.
 */
export function rememberedSince(unit: string, machine = thisMachine): () => Promise<number> {
  const { links, activeSinceMicros, monotonicMicros, nowMs } = machine;
  const inMs = (micros: number): number =>
    micros === 0 ? 0 : Math.round(nowMs() - (monotonicMicros() - micros) / 1000);
  let cached: { readonly start: string; readonly micros: number } | null = null;
  return async () => {
    const start = await readlink(`${links}/invocation:${unit}`).catch(() => null);
    if (start !== null && start === cached?.start) return inMs(cached.micros);
    const micros = await activeSinceMicros(unit);
    cached = start === null || micros === 0 ? null : { start, micros };
    return inMs(micros);
  };
}
