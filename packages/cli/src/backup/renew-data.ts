import { randomUUID } from 'node:crypto';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, readText } from '@krillmanager/host';
import { changeFiles } from './change-files.ts';

/**
 * Prepares older data, so that relying parties take what Krill publishes from it. They refuse an
 * earlier serial of a session that they know, and a manifest whose number is not higher than the last.
 * @param present Krill's data until now, which may be missing
 * @param madeAtMs when the data was current; milliseconds since the epoch, as `nowMs`
 * @returns whether there is a repository
 */
export async function renewData(
  data: string,
  present: string,
  madeAtMs: number,
  nowMs: number,
): Promise<boolean> {
  const seconds = Math.ceil(Math.max(0, nowMs - madeAtMs) / 1000) + copiedWithinSeconds;
  const jump = mostPerSecond * seconds;
  // An earlier restore may have jumped further, and its data may be lost. The clock is above both.
  const least = Math.ceil(nowMs);
  let outdated = 0;
  await changeFiles(join(data, objects), async (text, name) => {
    const last = numbersIn(
      await orWhenMissing('', readFile(join(present, objects, name), 'latin1')),
    );
    const served = Math.max(0, ...last) + mostPerSecond * copiedWithinSeconds;
    const change = { jump, least: Math.max(least, served) };
    // Relying parties have no later manifest of this CA.
    if (last.join() === numbersIn(text).join()) return renew(text, change);
    const round = Math.floor(outdated / manifestsPerRound);
    outdated += 1;
    return renew(text, { ...change, dueAtMs: nowMs + issuedBeforeMs + round * roundMs });
  });
  // The trust anchor of a test bed has its own numbers.
  await changeFiles(join(data, 'ta_signer', 'ta'), (text) => renew(text, { jump, least }));
  await askForManifests(join(data, 'tasks', 'pending'));
  return beginSession(join(data, 'pubd_objects', '0'));
}

/** Works on bytes, because a large repository does not fit into a string. @returns false without one */
async function beginSession(repository: string): Promise<boolean> {
  const session = randomUUID();
  let isBegun = false;
  for (const name of await orWhenMissing([], readdir(repository))) {
    const bytes = await readFile(join(repository, name));
    const offsets = [...findSessions(bytes)];
    if (offsets.length === 0) continue;
    for (const offset of offsets) bytes.write(session, offset);
    await writeFile(join(repository, name), bytes);
    isBegun = true;
  }
  return isBegun;
}

function* findSessions(bytes: Buffer): Iterable<number> {
  const key = '"session":';
  for (let at = bytes.indexOf(key); at >= 0; at = bytes.indexOf(key, at + 1)) {
    const before = recordedSession.exec(bytes.toString('latin1', at, at + 100))?.[1];
    if (before !== undefined) yield at + before.length;
  }
}

/**
 * Lets Krill issue manifests of the CAs that issued one after `renewData`, while the data was copied.
 * @param present Krill's data; Krill has stopped
 */
export async function renewChanged(data: string, present: string, sinceMs: number): Promise<void> {
  for (const name of await orWhenMissing([], readdir(join(present, objects)))) {
    const { mtimeMs } = await stat(join(present, objects, name));
    const file = join(data, objects, name);
    const text = mtimeMs < sinceMs - clocksDifferMs ? '' : await readText(file).catch(() => '');
    if (text !== '') await writeFile(file, renew(text, { dueAtMs: sinceMs }), { flush: true });
  }
}

const objects = 'ca_objects';
const clocksDifferMs = 60_000;

/** Krill does these tasks at its start, unless a later time is recorded for them. */
const issuing = /-(?:all_cas_republish_if_needed|renew_testbed_ta)$/;

async function askForManifests(tasks: string): Promise<void> {
  for (const task of await orWhenMissing([], readdir(tasks))) {
    if (issuing.test(task)) await rm(join(tasks, task));
  }
}

/** A CA issues one manifest for each change. Krill needs more than 100 ms for a change. */
const mostPerSecond = 10;
/** Krill goes on issuing manifests while the data is copied to the volume. */
const copiedWithinSeconds = 3600;

/** Every five minutes, Krill issues the manifests that end within eight hours. */
const roundMs = 5 * 60_000;
const issuedBeforeMs = 8 * 3_600_000;
/** With many more, Krill would not answer for minutes. */
const manifestsPerRound = 100;

/** Number and times of a CA's current manifest and CRL, as Krill 0.16 stores them. */
const revision =
  /("revision":\s*\{\s*"number":\s*)(\d+)(,\s*"this_update":\s*"[^"]+",\s*"next_update":\s*)("[^"]+")/g;

const numbersIn = (text: string): readonly number[] =>
  [...text.matchAll(revision)].map(([, , number]) => Number(number));

interface Renewal {
  /** Numbers get higher by this. */
  readonly jump?: number;
  /** No number stays below this. */
  readonly least?: number;
  /** When the manifest seems to end, so that Krill issues another one in time. */
  readonly dueAtMs?: number;
}

const renew = (text: string, { jump = 0, least = 0, dueAtMs }: Renewal): string =>
  text.replaceAll(revision, (_, before: string, number: string, between: string, end: string) => {
    const due = dueAtMs === undefined ? end : `"${new Date(dueAtMs).toISOString()}"`;
    return `${before}${Math.max(Number(number) + jump, least)}${between}${due}`;
  });

const recordedSession = /^("session":\s*")[\da-f-]{36}/;
