import type { CaAudit } from '@krillmanager/core';
import { hourMs, lostDirectory, minuteMs } from '@krillmanager/core';
import {
  type CertifiedKey,
  findLostCas,
  listCas,
  listKeys,
  readCaConfiguration,
  readCertifiedKeys,
} from '@krillmanager/krill-data';
import { type Ca, compareCa } from './compare-ca.ts';
import { type FetchCache, withCache } from './fetch-cache.ts';
import { keyFollower } from './follow-key.ts';
import { changesOnTheirWay } from './on-its-way.ts';
import { isOwn, type OwnRepository, openPublished } from './published-files.ts';
import { openValidator } from './rpki-client.ts';
import type { Shell } from './shell.ts';
import { submitKeys } from './submit-keys.ts';

export interface Audited {
  /** Krill's data directory. */
  readonly data: string;
  readonly own: OwnRepository | null;
  /** It has rsync. */
  readonly shell: Shell;
  /** It has rpki-client. */
  readonly validator: Shell;
  readonly cache?: FetchCache;
  /** Keys may be in an HSM, where no audit sees them. */
  readonly hasHsm: boolean;
  /** A manifest with less time left is late. */
  readonly lateMs: number;
  /** When Krill last got other data. That is a change of every ROA. */
  readonly restoredAtMs?: number;
  readonly now: () => number;
  readonly progress?: (done: number, of: number) => void;
}

/** How long a change may be on its way. Registries publish in intervals. */
const onItsWayMs = { own: 2 * minuteMs, other: hourMs };

/**
 * Compares what each CA has configured with what relying parties can take.
 * @returns also the ids of all keys, and rpki-client's CPU time
 * @throws UnknownData
 */
export async function auditCas({ data, own, shell, progress, ...given }: Audited) {
  const nowMs = given.now();
  const handles = (await listCas(data)).toSorted();
  const cas: Ca[] = [];
  for (const handle of handles) {
    // The commands come last. So they have every change that has led to these keys.
    const keys = await readCertifiedKeys(data, handle);
    const sinceMs = nowMs - onItsWayMs.other;
    cas.push({ handle, keys, ...(await readCaConfiguration(data, handle, sinceMs)) });
    progress?.(cas.length, handles.length);
  }
  const stored = await listKeys(data);
  const keys = cas.flatMap((ca) => ca.keys);
  const validator = openValidator(given.validator);
  const submitted = await withCache(given.cache, given.now(), (answers) =>
    submitKeys(keys, openPublished(own, shell, answers), validator, given.now),
  );
  const validatorMs = await validator.run();

  const inTree = keyFollower(submitted, new Map(cas.flatMap(suspensionsBy)), given.now());
  const follow = (key: CertifiedKey) =>
    own?.outdated && isOwn(key.manifestUri, own)
      ? { ...inTree(key), unchecked: own.outdated }
      : inTree(key);
  const changes = new Map(cas.flatMap((ca) => ca.keys.map((key) => [key, ca.keysChangedAtMs])));
  const isOnItsWay = changesOnTheirWay({
    submitted,
    follow,
    keyChangedAtMs: (key) => Math.max(changes.get(key) ?? 0, given.restoredAtMs ?? 0),
    isRecent: (atMs, uri) =>
      Math.abs(nowMs - atMs) <
      (isOwn(uri, own) ? onItsWayMs.own + (own?.serialMs ?? 0) : onItsWayMs.other),
  });
  const canSign = (id: string): boolean => given.hasHsm || stored.has(id);
  const judge = { submitted, follow, isOnItsWay, canSign, lateBeforeMs: nowMs + given.lateMs };
  return {
    cas: [
      ...cas.map((ca) => compareCa(ca, judge)),
      ...(await findLostCas(data, nowMs)).map(lostCa),
    ],
    keys: cas.flatMap((ca) => [ca.identityKey, ...ca.keys.map(({ id }) => id)]),
    validatorMs,
  };
}

function lostCa(handle: string): CaAudit {
  const nothing = { configured: 0, valid: 0, missing: [], extra: [], pending: [], reasons: [] };
  return {
    handle,
    ...nothing,
    aspas: nothing,
    routerKeys: nothing,
    lostCertificate: false,
    resourcesChanged: false,
    cannotSign: lostDirectory,
    unchecked: null,
  };
}

const suspensionsBy = ({ handle, childByKey, suspended }: Ca) =>
  [...childByKey]
    .filter(([, child]) => suspended.has(child))
    .map(([id, child]): [string, string] => [
      id,
      `it is suspended, until "krillc children unsuspend --ca ${handle} --child ${child}"`,
    ]);
