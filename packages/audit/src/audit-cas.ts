import { type CaAudit, hourMs, interruptedChange, minuteMs } from '@krillmanager/core';
import {
  type CaConfiguration,
  type CertifiedKey,
  listCas,
  listKeys,
  readCaConfiguration,
  readCertifiedKeys,
} from '@krillmanager/krill-data';
import { type Followed, filesOf, keyFollower, Rejected } from './follow-key.ts';
import {
  OutOfReach,
  type OwnRepository,
  openPublished,
  type RsyncShell,
} from './published-files.ts';
import { readCertificate } from './read-objects.ts';
import { configuredRoa, isHeld } from './roa-text.ts';

export interface Audited {
  /** Krill's data directory. */
  readonly data: string;
  readonly own: OwnRepository | null;
  readonly shell: RsyncShell;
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
 * Compares the ROAs that each CA has configured with those that relying parties can take.
 * @returns also the ids of all keys
 * @throws UnknownData
 */
export async function auditCas({ data, own, shell, progress, ...given }: Audited) {
  const nowMs = given.now();
  const handles = (await listCas(data)).toSorted();
  const cas: (CaConfiguration & { handle: string; keys: readonly CertifiedKey[] })[] = [];
  for (const handle of handles) {
    // The commands come last. So they have every change that has led to these keys.
    const keys = await readCertifiedKeys(data, handle);
    const sinceMs = nowMs - onItsWayMs.other;
    cas.push({ handle, keys, ...(await readCaConfiguration(data, handle, sinceMs)) });
    progress?.(cas.length, handles.length);
  }
  const stored = await listKeys(data);
  const keys = cas.flatMap((ca) => ca.keys);
  const published = await openPublished(keys.flatMap(filesOf), own, shell);
  const follow = keyFollower(keys, published, given.now());
  const canSign = (id: string): boolean => given.hasHsm || stored.has(id);
  const patienceFor = (uri: string): number =>
    published.isOwn(uri) ? onItsWayMs.own + (own?.serialMs ?? 0) : onItsWayMs.other;
  return {
    cas: cas.map((ca) => auditCa(ca, { ...given, nowMs, follow, canSign, patienceFor })),
    keys: cas.flatMap((ca) => [ca.identityKey, ...ca.keys.map(({ id }) => id)]),
  };
}

interface Judge extends Pick<Audited, 'lateMs' | 'restoredAtMs'> {
  /** When the audit began. */
  readonly nowMs: number;
  readonly follow: (key: CertifiedKey) => Followed;
  readonly canSign: (keyId: string) => boolean;
  readonly patienceFor: (uri: string) => number;
}

type Ca = CaConfiguration & { readonly handle: string; readonly keys: readonly CertifiedKey[] };

function auditCa(ca: Ca, judge: Judge): CaAudit {
  const { follow, nowMs, patienceFor, restoredAtMs = 0 } = judge;
  const current = ca.keys
    .filter(({ isCurrent }) => isCurrent)
    .map((key) => ({
      key,
      followed: follow(key),
      held: readCertificate(key.certificate)?.resources,
    }));
  const configured = new Set([...ca.roas].map(configuredRoa));
  // During a key roll, the ROAs move from one key to the other.
  const taken = ca.keys.map(follow).flatMap((each) => (each instanceof Error ? [] : [each]));
  const valid = new Set(taken.flatMap(({ roas }) => [...roas]));
  const whyDiffers = (behind: string): string =>
    taken.every(({ isLatest }) => isLatest) ? interruptedChange : behind;
  const changedAtMs = new Map([...ca.changedAtMs].map(([roa, atMs]) => [configuredRoa(roa), atMs]));
  const areKeysNew = ca.keys.some((key) => {
    const followed = follow(key);
    const awaitsParent = followed instanceof Error || !followed.hasLatestCertificate;
    const awaited = [key.manifestUri, ...(awaitsParent ? [key.certificateUri] : [])];
    return awaited.some((uri) => nowMs - ca.keysChangedAtMs < patienceFor(uri));
  });
  const isOnItsWay = (roa: string): boolean =>
    areKeysNew ||
    ca.keys.some(
      ({ manifestUri }) =>
        nowMs - Math.max(changedAtMs.get(roa) ?? 0, restoredAtMs) < patienceFor(manifestUri),
    );

  const pending: string[] = [];
  const [missing, extra] = [new Map<string, string>(), new Map<string, string>()];
  for (const roa of configured.difference(valid)) {
    const { followed } = current.find(({ held }) => held && isHeld(roa, held)) ?? {};
    if (followed instanceof OutOfReach) continue;
    if (followed === undefined) missing.set(roa, 'no certificate of the CA has this prefix');
    else if (isOnItsWay(roa) && !isRevoked(followed)) pending.push(roa);
    else if (followed instanceof Rejected) missing.set(roa, followed.message);
    else missing.set(roa, followed.rejected.get(roa) ?? whyDiffers('it is not published'));
  }
  for (const roa of valid.difference(configured)) {
    if (isOnItsWay(roa)) pending.push(roa);
    else extra.set(roa, whyDiffers('it is still published'));
  }
  const broken = current
    .map(({ followed }) => followed)
    .filter((each) => each instanceof Rejected)
    .filter((each) => !areKeysNew || isRevoked(each));
  const reasons = Map.groupBy([...missing, ...extra], ([, why]) => why);
  for (const { message } of broken) reasons.set(message, reasons.get(message) ?? []);
  return {
    handle: ca.handle,
    configured: configured.size,
    valid: configured.intersection(valid).size,
    missing: [...missing.keys()],
    extra: [...extra.keys()],
    pending,
    reasons: [...reasons].map(([why, each]) => ({ why, roas: each.map(([roa]) => roa) })),
    lostCertificate: broken.some(({ kind }) => kind !== 'invalid'),
    cannotSign: whyNoSigning(ca, judge),
    unchecked:
      current.map(({ followed }) => followed).find((each) => each instanceof OutOfReach)?.message ??
      null,
  };
}

/** No publication that is on its way can mend this. */
const isRevoked = (followed: Followed): boolean =>
  followed instanceof Rejected && followed.kind === 'revoked';

function whyNoSigning({ keys, identityKey }: Ca, judge: Judge): string | null {
  const lost = [...keys.map(({ id }) => id), identityKey].find(
    (id) => id !== '' && !judge.canSign(id),
  );
  if (lost !== undefined) return `Krill does not have its key ${lost}`;
  const endsMs = Math.min(
    ...keys.flatMap((key) => {
      const followed = judge.follow(key);
      return [
        key.manifestEndsMs,
        followed instanceof Error ? key.manifestEndsMs : followed.manifestEndsMs,
      ];
    }),
  );
  if (endsMs - judge.nowMs >= judge.lateMs) return null;
  return `its next manifest is late: the present one ends at ${new Date(endsMs).toISOString()}`;
}
