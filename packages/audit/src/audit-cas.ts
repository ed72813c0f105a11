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
import { keyEvaluator } from './evaluate-key.ts';
import { type FetchCache, withCache } from './fetch-cache.ts';
import { pendingChangeTest } from './pending-changes.ts';
import { isOwnUri, type OwnRepository, openPublished } from './published-files.ts';
import { openValidator } from './rpki-client.ts';
import type { Shell } from './shell.ts';
import { submitKeys } from './submit-keys.ts';

export interface AuditInput {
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
  readonly progress?: (done: number, total: number) => void;
}

/** How long a change may be on its way. Registries publish in intervals. */
const maxPublicationDelayMs = { own: 2 * minuteMs, other: hourMs };

/**
 * Compares what each CA has configured with what relying parties can take.
 * @returns also the ids of all keys, and rpki-client's CPU time
 * @throws UnknownData
 */
export async function auditCas({ data, own, shell, progress, ...input }: AuditInput) {
  const nowMs = input.now();
  const handles = (await listCas(data)).toSorted();
  const cas: Ca[] = [];
  for (const handle of handles) {
    // The commands come last. So they have every change that has led to these keys.
    const keys = await readCertifiedKeys(data, handle);
    const sinceMs = nowMs - maxPublicationDelayMs.other;
    cas.push({ handle, keys, ...(await readCaConfiguration(data, handle, sinceMs)) });
    progress?.(cas.length, handles.length);
  }
  const storedKeyIds = await listKeys(data);
  const keys = cas.flatMap((ca) => ca.keys);
  const validator = openValidator(input.validator);
  const submitted = await withCache(input.cache, input.now(), (answers) =>
    submitKeys(keys, openPublished(own, shell, answers), validator, input.now),
  );
  const validatorMs = await validator.run();

  const evaluateFromTree = keyEvaluator(
    submitted,
    new Map(cas.flatMap(describeSuspendedChildren)),
    input.now(),
  );
  const resultOf = (key: CertifiedKey) =>
    own?.outdated && isOwnUri(key.manifestUri, own)
      ? { ...evaluateFromTree(key), unchecked: own.outdated }
      : evaluateFromTree(key);
  const changeTimeByKey = new Map(
    cas.flatMap((ca) => ca.keys.map((key) => [key, ca.keysChangedAtMs])),
  );
  const isPending = pendingChangeTest({
    submitted,
    resultOf,
    keyChangedAtMs: (key) => Math.max(changeTimeByKey.get(key) ?? 0, input.restoredAtMs ?? 0),
    isRecent: (atMs, uri) =>
      Math.abs(nowMs - atMs) <
      (isOwnUri(uri, own)
        ? maxPublicationDelayMs.own + (own?.serialMs ?? 0)
        : maxPublicationDelayMs.other),
  });
  const canSign = (id: string): boolean => input.hasHsm || storedKeyIds.has(id);
  const context = { submitted, resultOf, isPending, canSign, lateBeforeMs: nowMs + input.lateMs };
  return {
    cas: [
      ...cas.map((ca) => compareCa(ca, context)),
      ...(await findLostCas(data, nowMs)).map(auditOfLostCa),
    ],
    keys: cas.flatMap((ca) => [ca.identityKey, ...ca.keys.map(({ id }) => id)]),
    validatorMs,
  };
}

function auditOfLostCa(handle: string): CaAudit {
  const emptyComparison = {
    configured: 0,
    valid: 0,
    missing: [],
    extra: [],
    pending: [],
    reasons: [],
  };
  return {
    handle,
    ...emptyComparison,
    aspas: emptyComparison,
    routerKeys: emptyComparison,
    lostCertificate: false,
    resourcesChanged: false,
    cannotSign: lostDirectory,
    unchecked: null,
  };
}

const describeSuspendedChildren = ({ handle, childByKey, suspended }: Ca) =>
  [...childByKey]
    .filter(([, child]) => suspended.has(child))
    .map(([id, child]): [string, string] => [
      id,
      `it is suspended, until "krillc children unsuspend --ca ${handle} --child ${child}"`,
    ]);
