import { renameSync, writeFileSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import {
  type Fault,
  type FaultCode,
  fault,
  field,
  hourMs,
  type KrillRefusal,
  otherFault,
  parseOrNull,
  type RecordSchema,
  recordOf,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import type { KrillPaths } from './paths.ts';
import { StartRefusal } from './refusal.ts';

/**
 * A JSON file on the volume; null if there is none.
 * @throws StartRefusal if it is damaged, and the system's error if it cannot be read
 */
export async function readVolumeRecord<T>(
  path: string,
  schema: RecordSchema<T>,
): Promise<T | null> {
  const text = await orWhenMissing(null, readText(path));
  if (text === null) return null;
  const record = parseOrNull(text, schema);
  if (record !== null) return record;
  throw new StartRefusal('krill-record-damaged', `${path} is damaged`, {
    todo: `if krill/data on the volume is complete, remove krill/guard/${basename(path)} there: the next message says how to get a new one`,
  });
}

/** Replaces the file as a whole, so that a reader finds the old or the new record. */
export async function replaceRecord(path: string, record: object): Promise<void> {
  await writeFile(`${path}.new`, JSON.stringify(record), { mode: 0o644 });
  await rename(`${path}.new`, path);
}

/** A report for this node's agent. It is not durable, because it is true only for a moment. */
export const report = ({ refusal }: KrillPaths, content: KrillRefusal): Promise<void> =>
  replaceRecord(refusal, content);

/** Reports a wait that ends by itself. Without this, `status` would show no Krill and no reason. */
export const reportWait = (paths: KrillPaths, code: FaultCode, because: string, todo: string) =>
  report(paths, { code, because, todo, startOver: false, waits: true, atMs: Date.now() });

/** Replaces a file on the node's tmpfs as a whole. */
export function replaceFileSync(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o644 });
  renameSync(`${path}.new`, path);
}

/**
 * Tells the agent that Krill was killed. If the volume's client hangs, the agent kills it, and with it
 * all calls that wait for it. Synchronous, because the supervisor is about to exit.
 */
export const reportKilled = ({ killed }: KrillPaths, because: string): void =>
  replaceFileSync(killed, because);

/** Krill may have many CAs that share a parent that does not answer. */
const maxFaults = 5;

/**
 * Reports to the agent the problems of a Krill that runs, or ran a moment ago.
 * @param damage what is wrong with its data
 */
export async function reportFaults(
  { troubles }: KrillPaths,
  faults: readonly Fault[],
  damage: string | null,
  notes: readonly string[] = [],
): Promise<void> {
  const omittedCount = faults.length - maxFaults;
  const more = omittedCount > 0 ? [otherFault(`and ${omittedCount} more problems of Krill`)] : [];
  const reportedFaults = [...faults.slice(0, maxFaults), ...more];
  await replaceRecord(troubles, {
    faults: reportedFaults,
    ...(damage !== null && { damage }),
    notes,
    atMs: Date.now(),
  });
}

/** How often Krill has exited by itself on this node since it last ran for a while. */
const exitsSchema = recordOf(() => ({
  times: field.number,
  /** How it exited the last time. */
  how: field.text,
  atMs: field.number,
}));

/** Older crashes are forgotten. The limit is generous, because reading large data takes a quarter of an hour. */
const forgetAfterMs = hourMs;

/** Counts another exit. @returns whether Krill has exited before */
export async function countExit(paths: KrillPaths, how: string): Promise<boolean> {
  const { times } = await readExits(paths);
  await replaceRecord(paths.ends, { times: times + 1, how, atMs: Date.now() });
  return times > 0;
}

/** A fault from the second crash on, because a single one may happen. */
export async function crashFaults(paths: KrillPaths): Promise<readonly Fault[]> {
  const { times, how } = await readExits(paths);
  if (times < 2) return [];
  const what = `Krill keeps crashing, ${times} times so far (${how})`;
  // Krill's log says nothing if the kernel kills it.
  const memoryHint = how === 'SIGKILL' ? '; if it has no error, raise limits.krillMiB' : '';
  return [fault('krill-ends', what, `see "krillmanager logs krill"${memoryHint}`)];
}

async function readExits({ ends }: KrillPaths) {
  const exits = parseOrNull(await readFile(ends, 'utf8').catch(() => null), exitsSchema);
  return exits && Date.now() - exits.atMs < forgetAfterMs ? exits : { times: 0, how: '', atMs: 0 };
}
