import { setTimeout as pause } from 'node:timers/promises';
import { type CaProgress, dayMs, type KrillSettings } from '@krillmanager/core';
import { readText, unlessAborted, writeDurably } from '@krillmanager/host';
import type { CaInfo, KrillApi } from '@krillmanager/krill-api';
import { ifAnswered } from '@krillmanager/krill-api';
import { replaceRecord } from '../records.ts';
import type { Supervision } from '../supervision.ts';

/**
 * Reports to the agent what Krill's CA lacks, and which certificates end soon, until Krill
 * ends. While a request has to go to a parent or a repository, it is a file on the volume. For a
 * repository alone, it reports the number of publishers instead. Never rejects.
 */
export async function watchCa(
  { paths, pollIntervalMs, api }: Pick<Supervision, 'paths' | 'pollIntervalMs' | 'api'>,
  krill: KrillSettings,
  signal: AbortSignal,
): Promise<void> {
  if (krill.mode === 'testbed') return;
  const poll =
    krill.mode === 'repository'
      ? () => countPublishers(api)
      : caChecker(krill.ca, { paths, api, signal });
  let isComplete = false;
  while (!signal.aborted) {
    // Krill continues to run after any failure here, and the next check may succeed.
    const report = await unlessAborted<CaReport | PublisherCount | null>(signal, poll()).catch(
      () => null,
    );
    // Not abortable: the caller removes this local file at the end, and no late write may bring it back.
    if (report !== null) {
      isComplete = 'publishers' in report ? report.publishers > 0 : report.lacks === null;
      await replaceRecord(paths.ca, { ...report, atMs: Date.now() }).catch(() => undefined);
    }
    // The operator takes a step and looks at the status right after it.
    const pauseMs = isComplete ? pollIntervalMs : pollIntervalMs / 10;
    await pause(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

interface PublisherCount {
  readonly publishers: number;
}

const countPublishers = async (api: KrillApi): Promise<PublisherCount> => ({
  publishers: (await api.publishers()).length,
});

function caChecker(configuredCa: string, { paths, api, signal }: Asked) {
  let ca = configuredCa;
  let isComplete = false;
  return async (): Promise<CaReport | null> => {
    const report = await judgeCa(api, { ca, isComplete, nowMs: Date.now() });
    if (report === null) {
      ca = (await onlyCa(api)) ?? ca;
      return null;
    }
    const { lacks } = report;
    isComplete = lacks === null;
    if (lacks === 'repository') await keepRequest('publisher', ca, { paths, api, signal });
    if (lacks === 'repository' || lacks === 'parent') {
      await keepRequest('child', ca, { paths, api, signal });
    }
    return report;
  };
}

/** The configured name may have changed since Krill made its CA. */
async function onlyCa(api: KrillApi): Promise<string | null> {
  const [only = null, ...others] = await api.cas();
  return others.length === 0 ? only : null;
}

interface Asked extends Pick<Supervision, 'paths' | 'api'> {
  readonly signal: AbortSignal;
}

/** The request changes if the CA gets another identity. */
async function keepRequest(
  what: 'child' | 'publisher',
  ca: string,
  { paths, api, signal }: Asked,
): Promise<void> {
  const request = await ifAnswered(api.request(ca, what));
  if (request === null) return;
  const path = what === 'child' ? paths.childRequest : paths.publisherRequest;
  const kept = await readText(path).catch(() => '');
  if (kept === request.toString('utf8')) return;
  await writeDurably(path, request, { mode: 0o600, signal: signal });
}

interface CaReport extends CaProgress {
  readonly notes: readonly string[];
}

/** Parents normally renew weeks earlier. */
const soonMs = 7 * dayMs;

interface Judged {
  readonly ca: string;
  /** It had a ROA before. The answer with all ROAs of a CA may be large. */
  readonly isComplete: boolean;
  readonly nowMs: number;
}

/**
 * Checks a CA and its certificates. Krill calls an exchange with a parent successful without any.
 * @returns null if Krill does not answer, or does not have this CA
 */
export async function judgeCa(
  api: KrillApi,
  { ca, isComplete, nowMs }: Judged,
): Promise<CaReport | null> {
  const info = await ifAnswered(api.ca(ca));
  if (info === null) return null;
  const ends = endsOf(info);
  const leftMs = ({ at }: CertificateEnd) => Date.parse(at) - nowMs;
  const told = ({ parent, at }: CertificateEnd) =>
    `the certificate of Krill's CA ${ca} from its parent ${parent} expires at ${at}`;
  const lack = lackOf(info, ends);
  const routes =
    lack === null && !isComplete && needsRoa(info) ? await ifAnswered(api.roas(ca)) : undefined;
  if (routes === null) return null;
  return {
    handle: ca,
    lacks: lack ?? (routes?.length === 0 ? 'roas' : null),
    notes: ends
      .filter((end) => leftMs(end) > 0 && leftMs(end) < soonMs)
      .map((end) => `${told(end)}, and the parent has not renewed it. See ${where}`),
  };
}

const where = '"krillc parents statuses", and ask the parent';

interface CertificateEnd {
  readonly parent: string;
  readonly at: string;
}

const endsOf = ({ resource_classes: classes }: CaInfo): readonly CertificateEnd[] =>
  Object.values(classes).flatMap(({ parent_handle: parent, keys }) =>
    Object.values(keys).flatMap(({ active_key: key }) =>
      key === undefined ? [] : [{ parent, at: key.incoming_cert.validity.not_after }],
    ),
  );

function lackOf(
  { repo_info, parents }: CaInfo,
  certificates: readonly CertificateEnd[],
): CaProgress['lacks'] {
  if (repo_info === null) return 'repository';
  if (parents.length === 0) return 'parent';
  return certificates.length === 0 ? 'resources' : null;
}

/** A CA with children may have no routes of its own, and one with AS numbers only has no prefixes. */
const needsRoa = ({ resources: { ipv4, ipv6 }, children }: CaInfo): boolean =>
  children.length === 0 && `${ipv4}${ipv6}` !== '';
