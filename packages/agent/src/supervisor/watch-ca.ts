import { setTimeout as pause } from 'node:timers/promises';
import { type CaProgress, dayMs, type KrillSettings } from '@krillmanager/core';
import { readText, writeDurably } from '@krillmanager/host';
import { unless } from './abortable.ts';
import type { KrillAnswers } from './krill-process.ts';
import { replaceRecord } from './records.ts';
import type { Supervision } from './supervise.ts';

/**
 * Reports to the agent what Krill's CA lacks, and which certificates end soon, until Krill
 * ends. While a request has to go to a parent or a repository, it is a file on the volume. Never
 * rejects.
 */
export async function watchCa(
  { places, lookEveryMs, answer }: Pick<Supervision, 'places' | 'lookEveryMs' | 'answer'>,
  krill: KrillSettings,
  over: AbortSignal,
): Promise<void> {
  if (krill.mode === 'testbed') return;
  let { ca } = krill;
  let isComplete = false;
  const look = async (): Promise<void> => {
    const report = await judgeCa(answer, { ca, isComplete, nowMs: Date.now() });
    if (report === null) {
      ca = (await onlyCa(answer)) ?? ca;
      return;
    }
    const { lacks } = report;
    isComplete = lacks === null;
    if (lacks === 'repository') await keepRequest('publisher', ca, { places, answer, over });
    if (lacks === 'repository' || lacks === 'parent') {
      await keepRequest('child', ca, { places, answer, over });
    }
    over.throwIfAborted();
    await replaceRecord(places.ca, { ...report, atMs: Date.now() });
  };
  while (!over.aborted) {
    // Krill continues to run after any failure here, and the next look may succeed.
    await unless(over, look()).catch(() => undefined);
    // The operator takes a step and looks at the status right after it.
    const pauseMs = isComplete ? lookEveryMs : lookEveryMs / 10;
    await pause(pauseMs, undefined, { signal: over }).catch(() => undefined);
  }
}

/** The configured name may have changed since Krill made its CA. */
async function onlyCa(answer: KrillAnswers): Promise<string | null> {
  const text = await answer('/api/v1/cas');
  if (text === null) return null;
  const { cas }: { cas: readonly { readonly handle: string }[] } = JSON.parse(text.toString());
  return cas.length === 1 ? (cas[0]?.handle ?? null) : null;
}

interface Asked extends Pick<Supervision, 'places' | 'answer'> {
  readonly over: AbortSignal;
}

/** The request changes if the CA gets another identity. */
async function keepRequest(
  what: 'child' | 'publisher',
  ca: string,
  { places, answer, over }: Asked,
): Promise<void> {
  const request = await answer(`/api/v1/cas/${ca}/id/${what}_request.xml`);
  if (request === null) return;
  const path = what === 'child' ? places.childRequest : places.publisherRequest;
  const kept = await readText(path).catch(() => '');
  if (kept === request.toString('utf8')) return;
  await writeDurably(path, request, { mode: 0o600, wanted: over });
}

interface ActiveKey {
  readonly incoming_cert: { readonly validity: { readonly not_after: string } };
}

/** The needed part of Krill 0.16's answer. */
interface CaInfo {
  readonly repo_info: object | null;
  readonly parents: readonly unknown[];
  readonly resources: { readonly ipv4: string; readonly ipv6: string };
  readonly resource_classes: Readonly<Record<string, ResourceClass>>;
  readonly children: readonly unknown[];
}

interface ResourceClass {
  readonly parent_handle: string;
  /** By the phase of the key roll-over. */
  readonly keys: Readonly<Record<string, { readonly active_key?: ActiveKey }>>;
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
  answer: KrillAnswers,
  { ca, isComplete, nowMs }: Judged,
): Promise<CaReport | null> {
  const text = await answer(`/api/v1/cas/${ca}`);
  if (text === null) return null;
  const info: CaInfo = JSON.parse(text.toString('utf8'));
  const ends = endsOf(info);
  const leftMs = ({ at }: CertificateEnd) => Date.parse(at) - nowMs;
  const told = ({ parent, at }: CertificateEnd) =>
    `the certificate of Krill's CA ${ca} from its parent ${parent} ends at ${at}`;
  const lack = lackOf(info, ends);
  const routes =
    lack === null && !isComplete && needsRoa(info) ? await answer(`/api/v1/cas/${ca}/routes`) : '';
  if (routes === null) return null;
  return {
    handle: ca,
    lacks: lack ?? (routes.toString() === '[]' ? 'roas' : null),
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
