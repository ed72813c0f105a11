import {
  type AuditReason,
  byGravity,
  type CaAudit,
  type Comparison,
  interruptedChange,
} from '@krillmanager/core';
import type { CaConfiguration, CertifiedKey } from '@krillmanager/krill-data';
import { findAs0BesideProviders } from './aspa-as0.ts';
import type { Followed } from './follow-key.ts';
import { aspaText, isCovered, kindOf } from './payload-text.ts';
import { iso } from './publication-point.ts';
import { holdsAll } from './resources.ts';
import { configuredRoa } from './roa-text.ts';
import type { SubmittedKey } from './submit-keys.ts';

export type Ca = CaConfiguration & {
  readonly handle: string;
  readonly keys: readonly CertifiedKey[];
};

interface Judge {
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  readonly follow: (key: CertifiedKey) => Followed;
  readonly isOnItsWay: (key: CertifiedKey, reason: AuditReason, changedAtMs?: number) => boolean;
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

/** Compares what a CA has configured with what relying parties take. */
export function compareCa(ca: Ca, judge: Judge): CaAudit {
  const { follow, isOnItsWay } = judge;
  const configured = new Set([
    ...[...ca.roas].map(configuredRoa),
    ...[...ca.aspas].map(([customer, providers]) => aspaText(customer, providers)),
    ...ca.routerKeys,
  ]);
  const findings = findDifferences(ca, configured, judge);
  const {
    roas = [],
    aspas = [],
    routerKeys = [],
  } = Object.groupBy(findings, ({ payload }) => kindOf(payload));
  const current = ca.keys.filter(({ isCurrent }) => isCurrent);
  const broken = current.flatMap((key) => {
    const { rejected } = follow(key);
    if (rejected === null || isOnItsWay(key, rejected.reason)) return [];
    return [{ reason: rejected.reason, why: rejected.message }];
  });
  const { reasons, ...ofRoas } = sumUp(roas, configured, broken);
  const concerned = findings.some(({ state }) => state === 'unchecked') ? ca.keys : current;
  return {
    handle: ca.handle,
    ...ofRoas,
    reasons: reasons.map(({ payloads, ...cause }) => ({ ...cause, roas: payloads })),
    aspas: sumUp(aspas, configured),
    routerKeys: sumUp(routerKeys, configured),
    lostCertificate: broken.some(({ reason }) => reason === 'revoked' || reason === 'withdrawn'),
    resourcesChanged: hasOtherResources(ca, judge),
    cannotSign: whyNoSigning(ca, judge),
    unchecked: concerned.map((key) => follow(key).unchecked).find((why) => why !== null) ?? null,
  };
}

function findDifferences(ca: Ca, configured: ReadonlySet<string>, judge: Judge): Finding[] {
  const { follow, submitted, isOnItsWay } = judge;
  // During a key rollover, the payloads move from one key to the other.
  const takenFrom = Map.groupBy(
    ca.keys.flatMap((key) =>
      [...(follow(key).payloads ?? [])].flatMap(([payload, why]) =>
        why ? [] : [{ payload, key }],
      ),
    ),
    ({ payload }) => payload,
  );
  const changes = new Map(
    [...ca.changedAtMs].map(([name, atMs]) => [
      kindOf(name) === 'roas' ? configuredRoa(name) : name,
      atMs,
    ]),
  );
  const differs = (payload: string, key: CertifiedKey, cause: Cause): Finding => {
    const name = kindOf(payload) === 'aspas' ? payload.replace(/ .*/, '') : payload;
    if (isOnItsWay(key, cause.reason, changes.get(name))) return { payload, state: 'pending' };
    return { payload, state: configured.has(payload) ? 'missing' : 'extra', ...cause };
  };
  const unlessLatest = (key: CertifiedKey, reason: AuditReason, why: string): Cause =>
    submitted.get(key)?.isLatest
      ? { reason: 'interrupted', why: interruptedChange }
      : { reason, why };

  const findLacking = (payload: string): Finding => {
    const key = ca.keys.find((each) => {
      const held = submitted.get(each)?.received.resources;
      return each.isCurrent && held && isCovered(payload, held);
    });
    if (key === undefined) return { payload, state: 'missing', ...whyUncovered(payload, ca) };
    const { rejected, payloads } = follow(key);
    if (rejected) return differs(payload, key, { reason: rejected.reason, why: rejected.message });
    if (payloads === null) return { payload, state: 'unchecked' };
    const why = payloads.get(payload);
    if (why) return differs(payload, key, { reason: 'object', why });
    return differs(payload, key, unlessLatest(key, 'unpublished', 'it is not published'));
  };

  return [...configured.union(takenFrom)].map((payload) => {
    const keys = takenFrom.get(payload)?.map(({ key }) => key) ?? [];
    const [first] = keys;
    const flaw = configured.has(payload) ? findAs0BesideProviders(payload, ca.handle) : null;
    if (flaw !== null) return { payload, state: 'missing', ...flaw };
    if (first === undefined) return findLacking(payload);
    if (!configured.has(payload)) {
      return differs(payload, first, unlessLatest(first, 'extra', 'it is still published'));
    }
    return { payload, state: keys.some((key) => !follow(key).unchecked) ? 'valid' : 'unchecked' };
  });
}

/** A CA that has lost its last certificate has an outage, and no leftover. */
const whyUncovered = (payload: string, { keys }: Ca): Cause => ({
  reason: keys.length > 0 ? 'leftover' : 'no-certificate',
  why: `no certificate of the CA has this ${kindOf(payload) === 'roas' ? 'prefix' : 'AS number'}`,
});

/** @param broken causes that count also if no payload has them */
function sumUp(
  findings: readonly Finding[],
  configured: ReadonlySet<string>,
  broken: readonly Cause[] = [],
): Comparison {
  const having = (wanted: Finding['state']) =>
    findings.filter(({ state }) => state === wanted).map(({ payload }) => payload);
  const causes: (Cause & { payload?: string })[] = [
    ...findings.filter((each) => 'why' in each),
    ...broken,
  ];
  const reasons = [...Map.groupBy(causes, ({ why }) => why)].map(([why, same]) => ({
    reason: (same[0] as Cause).reason,
    why,
    payloads: same.flatMap(({ payload }) => payload ?? []),
  }));
  return {
    configured: findings.filter(({ payload }) => configured.has(payload)).length,
    valid: having('valid').length,
    missing: having('missing'),
    extra: having('extra'),
    pending: having('pending'),
    reasons: reasons.toSorted(byGravity),
  };
}

/**
 * Krill asks all parents of a CA together. It revokes a key that it does not know, and that may be the
 * only certified one. So each of its keys must be seen in the parent's repository.
 */
function hasOtherResources({ keys }: Ca, { submitted, follow }: Judge): boolean {
  const seen = keys.flatMap((key) => {
    const { found, received } = submitted.get(key) ?? {};
    const isLost = ['revoked', 'withdrawn'].includes(follow(key).rejected?.reason ?? '');
    return !found || !received || found instanceof Error || isLost ? [] : [{ found, received }];
  });
  return (
    seen.length === keys.length &&
    seen.some(
      ({ found, received }) =>
        found.notBeforeMs >= received.notBeforeMs &&
        !(
          holdsAll(found.resources, received.resources) &&
          holdsAll(received.resources, found.resources)
        ),
    )
  );
}

function whyNoSigning({ keys, identityKey }: Ca, judge: Judge): string | null {
  const lost = [...keys.map(({ id }) => id), identityKey].find(
    (id) => id !== '' && !judge.canSign(id),
  );
  if (lost !== undefined) return `Krill does not have its key ${lost}`;
  const endsMs = Math.min(
    ...keys.flatMap((key) => {
      const point = judge.submitted.get(key)?.point;
      return [key.manifestEndsMs, ...(!point || point instanceof Error ? [] : [point.endsMs])];
    }),
  );
  if (endsMs >= judge.lateBeforeMs) return null;
  return `its next manifest is late: the present one expires at ${iso(endsMs)}`;
}
