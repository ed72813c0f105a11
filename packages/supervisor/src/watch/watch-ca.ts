import { setTimeout as pause } from 'node:timers/promises';
import { type CaProgress, dayMs, type KrillSettings } from '@krillmanager/core';
import { readText, unlessAborted, writeDurably } from '@krillmanager/host';
import { type CaInfo, ifAnswered, type KrillApi } from '@krillmanager/krill-api';
import { replaceRecord } from '../records.ts';
import type { Supervision } from '../supervision.ts';

/**
 * Reports to the agent what Krill's CA lacks, and which certificates expire soon, until Krill exits. A
 * request that the operator has to send to a parent or a repository is kept as a file on the volume.
 * If Krill is only a publication server, it reports the number of publishers instead. Never rejects.
 */
export async function watchCa(
  { paths, pollIntervalMs, api }: Pick<Supervision, 'paths' | 'pollIntervalMs' | 'api'>,
  krill: KrillSettings,
  signal: AbortSignal,
): Promise<void> {
  if (krill.mode === 'testbed') return;
  const poll: () => Promise<CaReport | { readonly publishers: number } | null> =
    krill.mode === 'repository'
      ? async () => ({ publishers: (await api.publishers()).length })
      : caChecker(krill.ca, { paths, api }, signal);
  let isComplete = false;
  while (!signal.aborted) {
    // Krill continues to run after any failure here, and the next check may succeed.
    const report = await unlessAborted(signal, poll()).catch(() => null);
    // Not abortable: the caller removes this local file at the end, and no late write may bring it back.
    if (report !== null) {
      isComplete = 'publishers' in report ? report.publishers > 0 : report.lacks === null;
      await replaceRecord(paths.ca, { ...report, atMs: Date.now() }).catch(() => undefined);
    }
    // The operator checks the status right after each step of the setup.
    const pauseMs = isComplete ? pollIntervalMs : pollIntervalMs / 10;
    await pause(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

function caChecker(
  configuredCa: string,
  { paths, api }: Pick<Supervision, 'paths' | 'api'>,
  signal: AbortSignal,
) {
  let ca = configuredCa;
  let isComplete = false;
  /** The request changes if the CA gets another identity. */
  const keepRequest = async (what: 'child' | 'publisher', path: string): Promise<void> => {
    const request = await ifAnswered(api.request(ca, what));
    if (request === null) return;
    const storedRequest = await readText(path).catch(() => '');
    if (storedRequest === request.toString('utf8')) return;
    await writeDurably(path, request, { mode: 0o600, signal });
  };
  return async (): Promise<CaReport | null> => {
    const report = await judgeCa(api, { ca, isComplete, nowMs: Date.now() });
    if (report === null) {
      // The configured name may have changed since Krill made its CA.
      const [first = ca, ...others] = await api.cas();
      if (others.length === 0) ca = first;
      return null;
    }
    const { lacks } = report;
    isComplete = lacks === null;
    if (lacks === 'repository') await keepRequest('publisher', paths.publisherRequest);
    if (lacks === 'repository' || lacks === 'parent')
      await keepRequest('child', paths.childRequest);
    return report;
  };
}

interface CaReport extends CaProgress {
  readonly notes: readonly string[];
}

/** Parents normally renew weeks earlier. */
const soonMs = 7 * dayMs;

interface CaQuery {
  readonly ca: string;
  /** The CA had a ROA at an earlier check. Then its ROAs are not fetched, because that answer may be large. */
  readonly isComplete: boolean;
  readonly nowMs: number;
}

/**
 * Checks a CA and its certificates. Krill calls an exchange with a parent successful even if it brings
 * no certificate.
 * @returns null if Krill does not answer, or does not have this CA
 */
export async function judgeCa(
  api: KrillApi,
  { ca, isComplete, nowMs }: CaQuery,
): Promise<CaReport | null> {
  const info = await ifAnswered(api.ca(ca));
  if (info === null) return null;
  const expiries = expiriesOf(info);
  const remainingMs = ({ at }: CertificateExpiry) => Date.parse(at) - nowMs;
  const describeExpiry = ({ parent, at }: CertificateExpiry) =>
    `the certificate of Krill's CA ${ca} from its parent ${parent} expires at ${at}, and the parent has not renewed it. See "krillc parents statuses", and ask the parent`;
  const missingStep = findMissingStep(info, expiries);
  const routes =
    missingStep === null && !isComplete && needsRoa(info)
      ? await ifAnswered(api.roas(ca))
      : undefined;
  if (routes === null) return null;
  return {
    handle: ca,
    lacks: missingStep ?? (routes?.length === 0 ? 'roas' : null),
    notes: expiries
      .filter((expiry) => remainingMs(expiry) > 0 && remainingMs(expiry) < soonMs)
      .map(describeExpiry),
  };
}

interface CertificateExpiry {
  readonly parent: string;
  readonly at: string;
}

const expiriesOf = ({ resource_classes: classes }: CaInfo): readonly CertificateExpiry[] =>
  Object.values(classes).flatMap(({ parent_handle: parent, keys }) =>
    Object.values(keys).flatMap(({ active_key: key }) =>
      key === undefined ? [] : [{ parent, at: key.incoming_cert.validity.not_after }],
    ),
  );

function findMissingStep(
  { repo_info, parents }: CaInfo,
  certificates: readonly CertificateExpiry[],
): CaProgress['lacks'] {
  if (repo_info === null) return 'repository';
  if (parents.length === 0) return 'parent';
  return certificates.length === 0 ? 'resources' : null;
}

/** A CA with children may have no routes of its own, and one with AS numbers only has no prefixes. */
const needsRoa = ({ resources: { ipv4, ipv6 }, children }: CaInfo): boolean =>
  children.length === 0 && `${ipv4}${ipv6}` !== '';
