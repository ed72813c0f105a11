/**
 * What the writers of the volume do with each name. A repair needs that to tell a deletion from a loss.
 * A name that is not listed here counts as irreplaceable.
 */
import { basename, dirname } from 'node:path';
import { onVolume } from '@krillmanager/core';

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(`^(?:${patterns.join('|')})$`);

const data = onVolume.krillData;

/** Krill's former and restored data have the same layout, and share files with the current data. */
const inCurrentData = (path: string): string => path.replace(/^krill\/data-[^/]+/, data);

/** A private key, or the directory of the keys. An extra key harms nobody. */
export const isKey = (path: string): boolean =>
  `${inCurrentData(path)}/`.startsWith(`${onVolume.krillKeys}/`);

/** The id that the key in this file must have. Null for any other name, such as a temporary file. */
export const keyIdOf = (path: string): string | null =>
  dirname(inCurrentData(path)) === onVolume.krillKeys && !basename(path).includes('.')
    ? basename(path)
    : null;

const scratchAreas = [onVolume.barrier, onVolume.status, dirname(onVolume.lock)];

/** The top directory of the volume that has this name. */
export const areaOf = (path: string): string => path.replace(/\/.*/s, '');

/** Their writers renew these files, so any brick's version is acceptable. */
export const isScratch = (path: string): boolean => scratchAreas.includes(areaOf(path));

const workDirectory = `${data}/(?:\\.tmp|\\.locks|tasks|status|repo)`;
/** The temporary file of an atomic write: ".NAME.UUID". */
const temporaryFile = '(?:.+/)?\\.[^/]+\\.[\\da-f-]{36}';

const expendableNames = anyOf(
  `${workDirectory}/.+`,
  `(?:${onVolume.krillLogins}|${data}-[^/]+|${onVolume.restoreLinks}|krill/removed)(?:/.+)?`,
  `${onVolume.krillGuard}/(?!(?:cluster|settings|state|users)\\.json$|admin-token$|secrets\\.toml$).+`,
  `(?:${onVolume.seed}|${onVolume.releases}|trial)(?:/.+)?`,
  `(?:${onVolume.join}|${onVolume.requests}|${onVolume.nodes})/.+`,
  // The patched Krill renames this to a command, or drops it after a crash.
  `${data}/[^/]+/pending-[^/]+\\.cmd`,
  onVolume.acmeNextKey,
  onVolume.formerSecrets,
  temporaryFile,
);

/** Whether the file's writer deletes it routinely and without a sync, and copes with its return. */
export const isExpendable = (path: string): boolean => expendableNames.test(path);

const derivedNames = anyOf(
  `${workDirectory}(?:/.+)?`,
  `${onVolume.publisherList}(?:\\.new)?`,
  // Each node copies these from its own disk. A lost line is no reason to keep Krill stopped.
  `${onVolume.commands}(?:/.+)?`,
  // Krill tries at each start whether it can write there.
  `${dirname(onVolume.krillKey)}/test`,
  temporaryFile,
);

/** Whether its writer rebuilds the file from Krill's state. A brick that has missed it lacks no accepted change. */
export const isDerived = (path: string): boolean => derivedNames.test(path);

/**
 * Whether the file is a key, or state in JSON. Its writer syncs such a file before the rename, and
 * never rewrites it. So one GFID has one right content, and `check-content.ts` can tell damage.
 */
export const hasContentCheck = (path: string): boolean =>
  keyIdOf(path) !== null ||
  (path.endsWith('.json') && !isScratch(path) && !isExpendable(inCurrentData(path)));

/**
 * Krill writes each command, and each change set of its repository, once and with the next number.
 * @returns the names before and after it; null for any other name
 */
export function neighboursOf(path: string): readonly string[] | null {
  const [, stem, number] = /^(krill\/data\/.+\/(?:command|wal)-)(\d+)\.json$/.exec(path) ?? [];
  return stem === undefined ? null : [-1, 1].map((step) => `${stem}${Number(number) + step}.json`);
}

/** For a change set, the snapshot that replaces it at Krill's daily compaction. Otherwise null. */
export const snapshotFor = (path: string): string | null =>
  path.startsWith(`${onVolume.krillRepository}/wal-`)
    ? `${onVolume.krillRepository}/snapshot.json`
    : null;

/** For a name that is removed when a CA is deleted, all such names of that CA. Otherwise none. */
export function namesOfSameCa(path: string): readonly string[] {
  const [, directory, file] =
    /^krill\/data\/(?:cas\/([^/]+)|ca_objects\/([^/]+)\.json)$/.exec(path) ?? [];
  const ca = directory ?? file;
  if (ca === undefined) return [];
  return [
    `${onVolume.krillCas}/${ca}`,
    `${onVolume.krillObjects}/${ca}.json`,
    `${data}/status/${ca}`,
  ];
}
