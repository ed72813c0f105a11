import { readdirSync, readFileSync } from 'node:fs';
import type { LabHost } from '@krillmanager/testkit/lab';

/** A process gets its name soon after its start, or never. */
const settledMs = 2000;

/**
 * Finds processes of all hosts in a lab, because this machine sees them all. It reads only new
 * ones.
 */
export class ProcessFinder {
  readonly #name: string;
  #firstSeenMs = new Map<string, number>();

  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Processes of this name that are new in the last two seconds. The first look returns all of
   * them.
   */
  poll(): readonly number[] {
    const now = Date.now();
    const known = this.#firstSeenMs;
    const pids = readdirSync('/proc').filter((entry) => entry >= '0' && entry <= ':');
    this.#firstSeenMs = new Map(pids.map((pid) => [pid, known.get(pid) ?? now]));
    const young = pids.filter((pid) => now - (this.#firstSeenMs.get(pid) ?? 0) < settledMs);
    return young.filter((pid) => read(`/proc/${pid}/comm`).trim() === this.#name).map(Number);
  }
}

/** The host of a process, if it runs in the lab with this cgroup. */
export const hostOf = (pid: number, cgroup: string): LabHost | undefined =>
  new RegExp(`/${cgroup}/(h\\d+)\\b`).exec(read(`/proc/${pid}/cgroup`))?.[1] as LabHost | undefined;

/** Such a Krill has a copy of the data, or none, and is not the cluster's. */
export function isOnTrial(pid: number): boolean {
  // The agent's check of the image. Its command line is empty while it exits.
  if (/^$|\0--version\0/.test(read(`/proc/${pid}/cmdline`))) return true;
  const [, parent] = /^PPid:\s+(\d+)/m.exec(read(`/proc/${pid}/status`)) ?? [];
  return /\0krill-(?:rehearsal|trial)\0/.test(read(`/proc/${parent}/cmdline`));
}

const sigkill = 1n << 8n;

/** Whether a process can still act: it exists, and no SIGKILL is pending. */
export function isAble(pid: number): boolean {
  const status = read(`/proc/${pid}/status`);
  const field = (name: string): string =>
    new RegExp(`^${name}:\\s+(\\S+)`, 'm').exec(status)?.[1] ?? '';
  if (status === '' || 'ZX'.includes(field('State'))) return false;
  const pending = BigInt(`0x${field('SigPnd')}`) | BigInt(`0x${field('ShdPnd')}`);
  return (pending & sigkill) === 0n;
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
