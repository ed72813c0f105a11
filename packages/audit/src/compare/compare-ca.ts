/**
 * The last step of the audit: builds the report of one CA. It lists the payloads (ROA prefixes,
 * ASPAs and router keys) that relying parties are missing or get in excess, grouped by cause. It
 * adds the problems of the CA itself: a lost certificate, changed resources, or failure to sign.
 *
 * A difference is pending if a recent change explains it, and unchecked if it could not be
 * validated. `resultOf` gives the validator's verdict on a key.
 */

import { byGravity, type CaAudit, type Comparison } from '@krillmanager/core';
import { aspaText, kindOf } from '../payload-text.ts';
import { configuredRoa } from '../roa-text.ts';
import {
  type Ca,
  type Cause,
  type ComparisonContext,
  classifyPayloads,
  type PayloadFinding,
} from './classify-payloads.ts';
import { hasParentChangedResources, whyCannotSign } from './compare-ca-keys.ts';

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
  // A current key signs the ROAs. During a key rollover, another key has a certificate, too.
  const currentKeys = ca.keys.filter(({ isCurrent }) => isCurrent);
  const keyFailures = currentKeys.flatMap((key) => {
    const { rejected } = resultOf(key);
    if (rejected === null || isPending(key, rejected.reason)) return [];
    return [{ reason: rejected.reason, why: rejected.message }];
  });
  const { reasons, ...roaSummary } = summarise(roas, configured, keyFailures);
  // The other keys of a key rollover matter only if a payload could not be checked.
  const relevantKeys = findings.some(({ state }) => state === 'unchecked') ? ca.keys : currentKeys;
  // A key that cannot be checked harms nobody if no payload and no child CA depends on it.
  const needsCheck = ca.children.size > 0 || findings.some(({ state }) => state !== 'valid');
  const unchecked = relevantKeys.map((key) => resultOf(key).unchecked).find((why) => why !== null);
  return {
    handle: ca.handle,
    // The top-level counts and reasons are about ROAs. Other payloads have a field each.
    ...roaSummary,
    reasons: reasons.map(({ payloads, ...cause }) => ({ ...cause, roas: payloads })),
    aspas: summarise(aspas, configured),
    routerKeys: summarise(routerKeys, configured),
    lostCertificate: keyFailures.some(
      ({ reason }) => reason === 'revoked' || reason === 'withdrawn',
    ),
    resourcesChanged: hasParentChangedResources(ca, context),
    cannotSign: whyCannotSign(ca, context),
    unchecked: needsCheck ? (unchecked ?? null) : null,
  };
}

/**
 * Summarises the findings of one kind of payload by state, and groups their causes by text (`why`).
 * @param keyFailures reported even if they affect no payload
 */
function summarise(
  findings: readonly PayloadFinding[],
  configured: ReadonlySet<string>,
  keyFailures: readonly Cause[] = [],
): Comparison {
  const payloadsInState = (wanted: PayloadFinding['state']) =>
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
