/**
 * The audit checks that relying parties get exactly the ROAs, ASPAs and router keys that are
 * configured in Krill. This file runs its steps:
 * 1. Read each CA's keys and configuration from Krill's data directory.
 * 2. Fetch what is published for each key, with its certificate chain, and submit it to
 *   rpki-client.
 * 3. Run rpki-client, and evaluate which payloads of each key are valid.
 * 4. Compare them with the configuration. A difference is only pending if a recent change explains
 *   it.
 *
 * Invariant: what could not be validated is reported as unchecked, never as valid.
 */

import { type CaAudit, hourMs, lostDirectory, minuteMs } from '@krillmanager/core';
import {
  type CertifiedKey,
  checkKeys,
  findLostCas,
  listCas,
  readCaConfiguration,
  readCertifiedKeys,
} from '@krillmanager/krill-data';
import type { Ca } from './compare/classify-payloads.ts';
import { compareCa } from './compare/compare-ca.ts';
import { pendingChangeTest } from './compare/pending-changes.ts';
import { type FetchCache, withCache } from './fetch/fetch-cache.ts';
import { isOwnUri, type OwnRepository, openPublished } from './fetch/published-files.ts';
import type { Shell } from './shell.ts';
import { keyEvaluator } from './validate/evaluate-key.ts';
import { openValidator } from './validate/rpki-client.ts';
import { submitKeys } from './validate/submit-keys.ts';

export interface AuditInput {
  /** Krill's data directory. */
  readonly data: string;
  /** The cluster's own repository. Null if Krill publishes at a third party. */
  readonly own: OwnRepository | null;
  /** A shell that can run rsync. */
  readonly shell: Shell;
  /** A shell that can run rpki-client. */
  readonly validator: Shell;
  readonly cache?: FetchCache;
  /** With an HSM, its keys need no file. */
  readonly hasHsm: boolean;
  /** Krill should have renewed a manifest that has less than this time left. */
  readonly lateMs: number;
  /** When Krill's data was last restored. That counts as a change of every ROA. */
  readonly restoredAtMs?: number;
  readonly now: () => number;
  readonly progress?: (done: number, total: number) => void;
}

/** How long a change may take to appear in our repository, and in others. RIRs publish in batches. */
const maxPublicationDelayMs = { own: 2 * minuteMs, other: hourMs };

/**
 * @returns the result for each CA, the IDs of their keys, all keys without an intact file, and rpki-client's CPU time
 * @throws UnknownData if Krill's files have an unknown format
 */
export async function auditCas({ data, own, shell, progress, ...input }: AuditInput) {
  const nowMs = input.now();
  const handles = (await listCas(data)).toSorted();
  // An older change cannot explain a difference, so its time is not needed.
  const changesSinceMs = nowMs - maxPublicationDelayMs.other;
  const cas: Ca[] = [];
  for (const handle of handles) {
    // Read the configuration after the keys, so that it includes every change that led to them.
    const keys = await readCertifiedKeys(data, handle);
    cas.push({ handle, keys, ...(await readCaConfiguration(data, handle, changesSinceMs)) });
    progress?.(cas.length, handles.length);
  }
  const { missingKeys } = await checkKeys(data, input.hasHsm, cas);
  const keys = cas.flatMap((ca) => ca.keys);
  const validator = openValidator(input.validator);
  const submitted = await withCache(input.cache, input.now(), (cachedFiles) =>
    submitKeys(keys, openPublished(own, shell, cachedFiles), validator, input.now),
  );
  const validatorMs = await validator.run();

  const suspensionByKeyId = new Map(cas.flatMap(describeSuspendedChildren));
  const evaluateKey = keyEvaluator(submitted, suspensionByKeyId, input.now(), own?.anchor?.uri);
  // Our repository is read from its rsync tree. If that lags behind RRDP, it does not show what
  // most relying parties get.
  const whyTreeLags = own?.outdated;
  const resultOf = (key: CertifiedKey) =>
    whyTreeLags && isOwnUri(key.manifestUri, own)
      ? { ...evaluateKey(key), unchecked: whyTreeLags }
      : evaluateKey(key);
  const changeTimeByKey = new Map(
    cas.flatMap((ca) => ca.keys.map((key) => [key, ca.keysChangedAtMs])),
  );
  // Krill can be configured to wait between two RRDP serials, which delays a change further.
  const serialIntervalMs = own?.serialMs ?? 0;
  const maxDelayMsAt = (uri: string): number =>
    isOwnUri(uri, own) ? maxPublicationDelayMs.own + serialIntervalMs : maxPublicationDelayMs.other;
  const isPending = pendingChangeTest({
    submitted,
    resultOf,
    keyChangedAtMs: (key) => Math.max(changeTimeByKey.get(key) ?? 0, input.restoredAtMs ?? 0),
    isRecent: (atMs, uri) => Math.abs(nowMs - atMs) < maxDelayMsAt(uri),
  });
  const missingKeyIds = new Set(missingKeys.map(({ id }) => id));
  const canSign = (id: string): boolean => !missingKeyIds.has(id);
  const context = { submitted, resultOf, isPending, canSign, lateBeforeMs: nowMs + input.lateMs };
  return {
    cas: [
      ...cas.map((ca) => compareCa(ca, context)),
      ...(await findLostCas(data, nowMs)).map(auditOfLostCa),
    ],
    keys: cas.flatMap((ca) => [ca.identityKey, ...ca.keys.map(({ id }) => id)]),
    missingKeys,
    validatorMs,
  };
}

/** The result for a CA whose directory has disappeared from Krill's data. */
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

/** Pairs the key ID of each suspended child CA with the explanation for the operator. */
const describeSuspendedChildren = ({ handle, childByKey, suspended }: Ca) =>
  [...childByKey]
    .filter(([, child]) => suspended.has(child))
    .map(([id, child]): [string, string] => [
      id,
      `it is suspended, until "krillc children unsuspend --ca ${handle} --child ${child}"`,
    ]);
