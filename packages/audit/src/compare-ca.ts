/**
 * The last step of the audit: compares what one CA has configured with what relying parties accept.
 * A payload is one ROA prefix, ASPA or router key, as text. Each payload gets exactly one state:
 * - valid: configured and accepted.
 * - missing: configured, but not accepted.
 * - extra: accepted, but not configured.
 * - pending: missing or extra, but a recent change that is still being published explains it.
 * - unchecked: it could not be validated, e.g. because a repository is unreachable.
 */

import {
  type AuditReason,
  byGravity,
  type CaAudit,
  type Comparison,
  interruptedChange,
} from '@krillmanager/core';
import type { CaConfiguration, CertifiedKey } from '@krillmanager/krill-data';
import { findAs0BesideProviders } from './aspa-as0.ts';
import type { KeyResult } from './evaluate-key.ts';
import { aspaText, isCovered, kindOf } from './payload-text.ts';
import { isoTime } from './publication-point.ts';
import { containsAll } from './resources.ts';
import { configuredRoa } from './roa-text.ts';
import type { SubmittedKey } from './submit-keys.ts';

export type Ca = CaConfiguration & {
  readonly handle: string;
  readonly keys: readonly CertifiedKey[];
};

interface ComparisonContext {
  /**
   * What was fetched for each key. `krillCert` is Krill's copy, and `publishedCert` the parent's.
   */
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  /**
   * The validation result: why the whole key is rejected, or each payload's rejection (null: none).
   */
  readonly resultOf: (key: CertifiedKey) => KeyResult;
  readonly isPending: (key: CertifiedKey, reason: AuditReason, changedAtMs?: number) => boolean;
  readonly canSign: (keyId: string) => boolean;
  /** A manifest that expires before this time is late. */
  readonly lateBeforeMs: number;
}

interface Cause {
  readonly reason: AuditReason;
  readonly why: string;
}

type Finding = { readonly payload: string } & (
  | { readonly state: 'valid' | 'unchecked' | 'pending' }
  | ({ readonly state: 'missing' | 'extra' } & Cause)
);

export function compareCa(ca: Ca, context: ComparisonContext): CaAudit {
  const { resultOf, isPending } = context;
  const configured = new Set([
    ...[...ca.roas].map(configuredRoa),
    ...[...ca.aspas].map(([customer, providers]) => aspaText(customer, providers)),
    ...ca.routerKeys,
  ]);
  const findings = classifyPayloads(ca, configured, context);
  const {
    roas = [],
    aspas = [],
    routerKeys = [],
  } = Object.groupBy(findings, ({ payload }) => kindOf(payload));
  const currentKeys = ca.keys.filter(({ isCurrent }) => isCurrent);
  const keyFailures = currentKeys.flatMap((key) => {
    const { rejected } = resultOf(key);
    if (rejected === null || isPending(key, rejected.reason)) return [];
    return [{ reason: rejected.reason, why: rejected.message }];
  });
  const { reasons, ...roaSummary } = summarise(roas, configured, keyFailures);
  const relevantKeys = findings.some(({ state }) => state === 'unchecked') ? ca.keys : currentKeys;
  return {
    handle: ca.handle,
    ...roaSummary,
    reasons: reasons.map(({ payloads, ...cause }) => ({ ...cause, roas: payloads })),
    aspas: summarise(aspas, configured),
    routerKeys: summarise(routerKeys, configured),
    lostCertificate: keyFailures.some(
      ({ reason }) => reason === 'revoked' || reason === 'withdrawn',
    ),
    resourcesChanged: hasParentChangedResources(ca, context),
    cannotSign: whyCannotSign(ca, context),
    unchecked:
      relevantKeys.map((key) => resultOf(key).unchecked).find((why) => why !== null) ?? null,
  };
}

function classifyPayloads(
  ca: Ca,
  configured: ReadonlySet<string>,
  context: ComparisonContext,
): Finding[] {
  const { resultOf, submitted, isPending } = context;
  // During a key rollover, the payloads move from one key to the other.
  const keysByValidPayload = Map.groupBy(
    ca.keys.flatMap((key) =>
      [...(resultOf(key).payloads ?? [])].flatMap(([payload, rejection]) =>
        rejection ? [] : [{ payload, key }],
      ),
    ),
    ({ payload }) => payload,
  );
  const changeTimes = new Map(
    [...ca.changedAtMs].map(([name, atMs]) => [
      kindOf(name) === 'roas' ? configuredRoa(name) : name,
      atMs,
    ]),
  );
  const classifyDifference = (payload: string, key: CertifiedKey, cause: Cause): Finding => {
    // Changes of an ASPA are recorded under its customer AS.
    const name = kindOf(payload) === 'aspas' ? payload.replace(/ .*/, '') : payload;
    if (isPending(key, cause.reason, changeTimes.get(name))) return { payload, state: 'pending' };
    return { payload, state: configured.has(payload) ? 'missing' : 'extra', ...cause };
  };
  // If Krill's latest manifest is published and still lacks the change, Krill never completed it.
  const explainStalePublication = (key: CertifiedKey, reason: AuditReason, why: string): Cause =>
    submitted.get(key)?.isLatestManifestPublished
      ? { reason: 'interrupted', why: interruptedChange }
      : { reason, why };

  const classifyMissing = (payload: string): Finding => {
    const key = ca.keys.find((each) => {
      const resources = submitted.get(each)?.krillCert.resources;
      return each.isCurrent && resources && isCovered(payload, resources);
    });
    if (key === undefined) return { payload, state: 'missing', ...whyUncovered(payload, ca) };
    const { rejected, payloads } = resultOf(key);
    if (rejected)
      return classifyDifference(payload, key, { reason: rejected.reason, why: rejected.message });
    if (payloads === null) return { payload, state: 'unchecked' };
    const rejection = payloads.get(payload);
    if (rejection) return classifyDifference(payload, key, { reason: 'object', why: rejection });
    return classifyDifference(
      payload,
      key,
      explainStalePublication(key, 'unpublished', 'it is not published'),
    );
  };

  return [...configured.union(keysByValidPayload)].map((payload) => {
    const keys = keysByValidPayload.get(payload)?.map(({ key }) => key) ?? [];
    const [firstKey] = keys;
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
    return { payload, state: keys.some((key) => !resultOf(key).unchecked) ? 'valid' : 'unchecked' };
  });
}

/**
 * A payload outside the CA's resources is a leftover in its configuration. But if the CA has no
 * certificate at all, that is an outage.
 */
const whyUncovered = (payload: string, { keys }: Ca): Cause => ({
  reason: keys.length > 0 ? 'leftover' : 'no-certificate',
  why: `no certificate of the CA has this ${kindOf(payload) === 'roas' ? 'prefix' : 'AS number'}`,
});

/** @param keyFailures reported even if they affect no payload */
function summarise(
  findings: readonly Finding[],
  configured: ReadonlySet<string>,
  keyFailures: readonly Cause[] = [],
): Comparison {
  const payloadsInState = (wanted: Finding['state']) =>
    findings.filter(({ state }) => state === wanted).map(({ payload }) => payload);
  const causes: (Cause & { payload?: string })[] = [
    ...findings.filter((each) => 'why' in each),
    ...keyFailures,
  ];
  const reasons = [...Map.groupBy(causes, ({ why }) => why)].map(([why, group]) => ({
    reason: (group[0] as Cause).reason,
    why,
    payloads: group.flatMap(({ payload }) => payload ?? []),
  }));
  return {
    configured: findings.filter(({ payload }) => configured.has(payload)).length,
    valid: payloadsInState('valid').length,
    missing: payloadsInState('missing'),
    extra: payloadsInState('extra'),
    pending: payloadsInState('pending'),
    reasons: reasons.toSorted(byGravity),
  };
}

/**
 * Whether a parent publishes other resources than Krill knows of. The agent then makes Krill
 * contact the CA's parents.
 *
 * That is safe only if the parents publish every key that Krill has. Krill contacts all parents at
 * once and revokes any key that it does not know, which may be the only certified one.
 */
function hasParentChangedResources(
  { keys }: Ca,
  { submitted, resultOf }: ComparisonContext,
): boolean {
  const certificatePairs = keys.flatMap((key) => {
    const { publishedCert, krillCert } = submitted.get(key) ?? {};
    const isLost = ['revoked', 'withdrawn'].includes(resultOf(key).rejected?.reason ?? '');
    if (!publishedCert || !krillCert || publishedCert instanceof Error || isLost) return [];
    return [{ publishedCert, krillCert }];
  });
  if (certificatePairs.length !== keys.length) return false;
  return certificatePairs.some(({ publishedCert, krillCert }) => {
    const hasSameResources =
      containsAll(publishedCert.resources, krillCert.resources) &&
      containsAll(krillCert.resources, publishedCert.resources);
    return publishedCert.notBeforeMs >= krillCert.notBeforeMs && !hasSameResources;
  });
}

function whyCannotSign({ keys, identityKey }: Ca, context: ComparisonContext): string | null {
  const lostKeyId = [...keys.map(({ id }) => id), identityKey].find(
    (id) => id !== '' && !context.canSign(id),
  );
  if (lostKeyId !== undefined) return `Krill does not have its key ${lostKeyId}`;
  const firstExpiryMs = Math.min(
    ...keys.flatMap((key) => {
      const point = context.submitted.get(key)?.point;
      return [key.manifestEndsMs, ...(!point || point instanceof Error ? [] : [point.endsMs])];
    }),
  );
  if (firstExpiryMs >= context.lateBeforeMs) return null;
  return `its next manifest is late: the present one expires at ${isoTime(firstExpiryMs)}`;
}
