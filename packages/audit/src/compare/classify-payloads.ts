/**
 * Compares what one CA has configured with what relying parties accept.
 * A payload is one ROA prefix, ASPA or router key, as text. Each payload gets exactly one state:
 * - valid: configured and accepted.
 * - missing: configured, but not accepted.
 * - extra: accepted, but not configured.
 * - pending: missing or extra, but a recent change that is still being published explains it.
 * - unchecked: it could not be validated, e.g. because a repository is unreachable.
 */

import { type AuditReason, interruptedChange } from '@krillmanager/core';
import type { CaConfiguration, CertifiedKey } from '@krillmanager/krill-data';
import { isCovered, kindOf } from '../payload-text.ts';
import { configuredRoa } from '../roa-text.ts';
import type { KeyResult } from '../validate/evaluate-key.ts';
import type { SubmittedKey } from '../validate/submit-keys.ts';
import { findAs0BesideProviders } from './aspa-as0.ts';

export type Ca = CaConfiguration & {
  readonly handle: string;
  readonly keys: readonly CertifiedKey[];
};

export interface ComparisonContext {
  /** What was fetched for each key. `krillCert` is Krill's copy, and `publishedCert` the parent's. */
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  /** The validation result: why the whole key is rejected, or each payload's rejection (null: none). */
  readonly resultOf: (key: CertifiedKey) => KeyResult;
  readonly isPending: (key: CertifiedKey, reason: AuditReason, changedAtMs?: number) => boolean;
  readonly canSign: (keyId: string) => boolean;
  /** A manifest that expires before this time is late. */
  readonly lateBeforeMs: number;
}

export interface Cause {
  readonly reason: AuditReason;
  readonly why: string;
}

export type PayloadFinding = { readonly payload: string } & (
  | { readonly state: 'valid' | 'unchecked' | 'pending' }
  | ({ readonly state: 'missing' | 'extra' } & Cause)
);

export function classifyPayloads(
  ca: Ca,
  configured: ReadonlySet<string>,
  context: ComparisonContext,
): PayloadFinding[] {
  const { resultOf, submitted, isPending } = context;
  // During a key rollover, the payloads move from one key to the other.
  const keysByValidPayload = groupKeysByValidPayload(ca, context);
  // Krill's notation of a ROA may differ from the payload's text, so it is normalised.
  const changeTimes = new Map(
    [...ca.changedAtMs].map(([name, atMs]) => [
      kindOf(name) === 'roas' ? configuredRoa(name) : name,
      atMs,
    ]),
  );
  const classifyDifference = (payload: string, key: CertifiedKey, cause: Cause): PayloadFinding => {
    // Changes of an ASPA are recorded under its customer AS.
    const name = kindOf(payload) === 'aspas' ? payload.replace(/ .*/, '') : payload;
    if (isPending(key, cause.reason, changeTimes.get(name))) return { payload, state: 'pending' };
    return { payload, state: configured.has(payload) ? 'missing' : 'extra', ...cause };
  };
  // If Krill's latest manifest is published, publication is not behind. Krill was interrupted
  // after it had changed the objects, and before it stored that change in the CA's configuration.
  const explainStalePublication = (key: CertifiedKey, reason: AuditReason, why: string): Cause =>
    submitted.get(key)?.isLatestManifestPublished
      ? { reason: 'interrupted', why: interruptedChange }
      : { reason, why };

  const classifyMissing = (payload: string): PayloadFinding => {
    const key = ca.keys.find((each) => {
      const resources = submitted.get(each)?.krillCert.resources;
      return each.isCurrent && resources && isCovered(payload, resources);
    });
    if (key === undefined) return { payload, state: 'missing', ...whyUncovered(payload, ca) };
    const { rejected, payloads } = resultOf(key);
    if (rejected)
      return classifyDifference(payload, key, { reason: rejected.reason, why: rejected.message });
    const areObjectsUnreadable = payloads === null;
    if (areObjectsUnreadable) return { payload, state: 'unchecked' };
    const rejection = payloads.get(payload);
    if (rejection) return classifyDifference(payload, key, { reason: 'object', why: rejection });
    return classifyDifference(
      payload,
      key,
      explainStalePublication(key, 'unpublished', 'it is not published'),
    );
  };

  return [...configured.union(keysByValidPayload)].map((payload) => {
    const keys = keysByValidPayload.get(payload) ?? [];
    const [firstKey] = keys;
    // An ASPA with AS0 beside other providers is forbidden, even if a validator accepts it.
    const flaw = configured.has(payload) ? findAs0BesideProviders(payload, ca.handle) : null;
    if (flaw !== null) return { payload, state: 'missing', ...flaw };
    if (firstKey === undefined) return classifyMissing(payload);
    if (!configured.has(payload)) {
      return classifyDifference(
        payload,
        firstKey,
        explainStalePublication(firstKey, 'extra', 'it is still published'),
      );
    }
    const isValidated = keys.some((key) => !resultOf(key).unchecked);
    return { payload, state: isValidated ? 'valid' : 'unchecked' };
  });
}

function groupKeysByValidPayload({ keys }: Ca, { resultOf }: ComparisonContext) {
  const keysByPayload = new Map<string, readonly CertifiedKey[]>();
  for (const key of keys) {
    for (const [payload, rejection] of resultOf(key).payloads ?? []) {
      if (!rejection) keysByPayload.set(payload, [...(keysByPayload.get(payload) ?? []), key]);
    }
  }
  return keysByPayload;
}

/**
 * A payload outside the CA's resources is a leftover in its configuration. But if the CA has no
 * certificate at all, that is an outage.
 */
const whyUncovered = (payload: string, { keys }: Ca): Cause => ({
  reason: keys.length > 0 ? 'leftover' : 'no-certificate',
  why: `no certificate of the CA has this ${kindOf(payload) === 'roas' ? 'prefix' : 'AS number'}`,
});
