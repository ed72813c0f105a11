import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { reissuePace } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { listCas } from '../cas.ts';
import { layout } from '../layout.ts';
import {
  parseAnchorManifests,
  parseCaManifests,
  type Revision,
  raiseTo,
  setNextUpdate,
} from '../manifests.ts';
import { UnknownData } from '../stored-json.ts';
import { isIssuing, readPending } from '../tasks.ts';

/** A CA issues one manifest for each change. Krill needs more than 100 ms for a change. */
const maxPerSecond = 10;
/** Krill goes on issuing manifests while the data is copied to the volume. */
const maxCopySeconds = 3600;
const maxClockSkewMs = 60_000;

/** Milliseconds since the epoch. */
interface Times {
  /** When the data was current. */
  readonly madeAtMs: number;
  readonly nowMs: number;
  /** Krill issues a manifest this long before it expires. */
  readonly issuedBeforeMs: number;
}

/**
 * Relying parties refuse a manifest whose number is not higher than the last one. So older data gets
 * higher numbers, and each manifest seems to expire, so that Krill issues another. Even one that the
 * current data has may be outdated, if the servers were reverted to a snapshot.
 * @param current Krill's data until now, which may be missing or damaged
 * @param write replaces a file of `data`
 * @throws UnknownData
 */
export async function raiseManifests(
  data: string,
  current: string,
  { madeAtMs, nowMs, issuedBeforeMs }: Times,
  write: (path: string, content: Buffer) => Promise<void> = writeFile,
): Promise<void> {
  const seconds = Math.ceil(Math.max(0, nowMs - madeAtMs) / 1000) + maxCopySeconds;
  const raise = (revisions: readonly Revision[], least: number): void => {
    for (const revision of revisions) revision.number += maxPerSecond * seconds;
    // An earlier restore, whose data is lost, may have raised them further. The time in ms exceeds any such number.
    raiseTo(revisions, Math.max(nowMs, least));
  };
  const cas = new Set(await listCas(data));
  // The CAs reissue in rounds, by position. Those whose restored manifests differ from the served ones go first.
  let frontPosition = 0;
  let backPosition = (await filesIn(data, layout.caObjects)).length - 1;
  for await (const { file, revisions, content } of manifestsOfCas(data)) {
    const latest = await currentRevisions(current, file);
    const served = numbersOf(latest);
    const isServed = served.join() === numbersOf(revisions).join();
    const position = isServed ? backPosition-- : frontPosition++;
    const round = Math.floor(position / reissuePace.cas);
    const expiresMs = nowMs + issuedBeforeMs + round * reissuePace.everyMs;
    // A manifest that is still served keeps an earlier expiry, or it would be reissued too late.
    // So does that of a deleted CA: its old date shows `findLostCas` that the file is a leftover.
    const keepsEarlierExpiry = isServed || !cas.has(basename(file, '.json'));
    setNextUpdate(
      revisions.filter((each) => !keepsEarlierExpiry || Date.parse(each.next_update) > expiresMs),
      expiresMs,
    );
    raise(revisions, Math.max(0, ...served) + maxPerSecond * maxCopySeconds);
    followDates(revisions, latest);
    await write(join(data, file), content());
  }
  for await (const { file, revisions, content } of manifestsOfAnchor(data)) {
    raise(revisions, 0);
    await write(join(data, file), content());
  }
  await askForManifests(data);
}

/** Reads all manifests, and changes nothing. @throws UnknownData */
export async function checkManifests(data: string): Promise<void> {
  for await (const _ of manifestsOfCas(data));
  for await (const _ of manifestsOfAnchor(data));
}

/**
 * Lets Krill issue manifests of the CAs that issued one while the data was copied. A reissue in that
 * time has made their numbers jump past those of `raiseManifests`.
 * @param current Krill's data; Krill has stopped
 */
export async function outdateChanged(data: string, current: string, sinceMs: number) {
  const restored = await filesIn(data, layout.caObjects);
  let highestJump = 0;
  for (const file of await filesIn(current, layout.caObjects).catch(() => [])) {
    const changedMs = (await stat(join(current, file)).catch(() => null))?.mtimeMs ?? sinceMs;
    if (changedMs < sinceMs - maxClockSkewMs || !restored.includes(file)) continue;
    const { revisions, content } = await readCa(data, file);
    const latest = await currentRevisions(current, file);
    const served = Math.max(0, ...numbersOf(latest));
    if (revisions.some(({ number }) => number < served))
      highestJump = Math.max(highestJump, served);
    setNextUpdate(revisions, sinceMs);
    raiseTo(revisions, served);
    followDates(revisions, latest);
    await writeFile(join(data, file), content(), { flush: true });
  }
  if (highestJump === 0) return;
  // A reissue raises the number of a test bed's trust anchor before those of the CAs.
  for await (const { file, revisions, content } of manifestsOfAnchor(data)) {
    raiseTo(revisions, highestJump);
    await writeFile(join(data, file), content(), { flush: true });
  }
}

const currentRevisions = async (current: string, file: string): Promise<readonly Revision[]> =>
  (await readCa(current, file).catch(() => null))?.revisions ?? [];

const numbersOf = (revisions: readonly Revision[]): number[] =>
  revisions.map(({ number }) => number).toSorted();

/** Keeps thisUpdate from going back. In a burst it runs ahead of the clock, and Krill continues from the stored one. */
function followDates(revisions: readonly Revision[], served: readonly Revision[]): void {
  for (const { this_update } of served) {
    for (const revision of revisions) {
      if (Date.parse(this_update) > Date.parse(revision.this_update))
        revision.this_update = this_update;
    }
  }
}

const filesIn = async (data: string, directory: string): Promise<readonly string[]> =>
  (await orWhenMissing([], readdir(join(data, directory))))
    .filter((name) => name.endsWith('.json'))
    .map((name) => join(directory, name));

const readCa = async (data: string, file: string) =>
  parseCaManifests(await readFile(join(data, file), 'utf8'), file);

/** One file at a time, because each may have many megabytes. */
async function* manifestsOfCas(data: string) {
  for (const file of await filesIn(data, layout.caObjects)) {
    yield { file, ...(await readCa(data, file)) };
  }
}

/** The trust anchor of a test bed has its own numbers. */
async function* manifestsOfAnchor(data: string) {
  const files = await filesIn(data, layout.anchorSigner);
  let isFound = files.length === 0;
  for (const file of files) {
    const stored = await readFile(join(data, file), 'utf8');
    const { revisions, content } = parseAnchorManifests(stored, file);
    if (revisions.length === 0) continue;
    isFound = true;
    yield { file, revisions, content };
  }
  if (!isFound) throw new UnknownData(layout.anchorSigner, 'it has no manifest');
}

/** Deletes the pending tasks that issue manifests. Without a recorded time, Krill runs them at its start. */
async function askForManifests(data: string): Promise<void> {
  for (const { name } of (await readPending(data)).filter(isIssuing))
    await rm(join(data, layout.pendingTasks, name));
}
