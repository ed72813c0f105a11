import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { sanitiseText } from '@krillmanager/audit/follow/ask-server';
import { mebibyte, messageOf } from '@krillmanager/core';
import { errorCode, readAtMost } from '@krillmanager/host';
import { describeCertificate, sentChain } from '@krillmanager/tls/certificates/chain-expiry';
import { judgeAsClient, verifyServerAt } from '@krillmanager/tls/certificates/judge-as-client';
import { certificateTimeProblem } from '@krillmanager/tls/certificates/time-problem';
import { type AddressResult, unknownResult } from './address-result.ts';
import { type Answer, type Client, fetchFrom } from './fetch-from-address.ts';

export interface Notified {
  readonly session: string;
  readonly serial: number;
  readonly snapshot: { readonly uri: string; readonly hash: string };
  /** Newest first. */
  readonly deltas: readonly { readonly serial: number; readonly uri: string }[];
}

export interface Source {
  readonly uri: string;
  /** @throws Error if relying parties would refuse the notification. */
  readonly read: (bytes: Buffer) => Notified;
}

export interface RrdpResult extends AddressResult {
  /** Null if there is no valid notification. */
  readonly notified: Notified | null;
}

const notificationMaxBytes = 16 * mebibyte;

/** Caches may keep the notification for a minute (docs/reference.md, "RRDP files"). */
const cacheSeconds = 60;
/** Nodes and caches may show a new serial this late: all nodes switch some seconds after Krill. */
export const lateSeconds = cacheSeconds + 30;

const shownHeaders = [
  ...['age', 'cache-control', 'content-encoding', 'content-type', 'etag', 'last-modified'],
  ...['server', 'via', 'x-cache'],
];

/** Never rejects: what fails is a problem of the address. */
export async function askOverRrdp(
  address: string,
  { uri, read }: Source,
  client: Client,
): Promise<RrdpResult> {
  try {
    // Relying parties accept gzip, and a cache keeps that copy apart from the plain one.
    const request = { url: uri, method: 'GET', gzip: true } as const;
    const answer = await fetchFrom(address, request, client, wholeBody);
    const [notified, problem] = readAnswer(answer, read);
    const { headers, certificate, ms } = answer;
    const [certificateError, snapshotError] = await Promise.all([
      certificateProblem(address, uri, answer, client),
      notified && snapshotProblem(address, notified, client),
    ]);
    return {
      address,
      transport: 'rrdp',
      notified,
      ms,
      publishedMs: lastModified(headers),
      headers: relevant(headers),
      certificate: certificate === undefined ? null : describeCertificate(sentChain(certificate)),
      problems: [certificateError, problem, snapshotError, staleProblem(headers)].filter(
        (each) => each !== null,
      ),
      notes: cacheNotes(headers),
    };
  } catch (error) {
    return withoutAnswer(address, error);
  }
}

const noRoute = ['ENETUNREACH', 'EAFNOSUPPORT', 'EADDRNOTAVAIL'];

function withoutAnswer(address: string, error: unknown): RrdpResult {
  const why = sanitiseText(messageOf(error));
  // Many machines have IPv4 only. That is no fault of the server.
  const isLocalProblem = noRoute.includes(errorCode(error) ?? '');
  return {
    ...unknownResult,
    address,
    transport: 'rrdp',
    notified: null,
    problems: isLocalProblem ? [] : [why],
    notes: isLocalProblem ? [`this machine has no route to it: ${why}`] : [],
  };
}

const wholeBody = (response: IncomingMessage): Promise<Buffer> =>
  readAtMost(response, notificationMaxBytes, `more than ${notificationMaxBytes} bytes`);

function readAnswer(
  { status, headers, body }: Answer<Buffer>,
  read: Source['read'],
): readonly [Notified | null, string | null] {
  if (status !== 200) return [null, `HTTP status ${status} instead of a notification`];
  try {
    const isPacked = headers['content-encoding']?.toLowerCase() === 'gzip';
    const plain = isPacked ? gunzipSync(body, { maxOutputLength: notificationMaxBytes }) : body;
    return [read(plain), null];
  } catch (error) {
    const type = headers['content-type'] ?? 'no content type';
    return [null, sanitiseText(`no valid notification (${type}): ${messageOf(error)}`)];
  }
}

/** A relying party may get the notification from one address and the snapshot from this one. */
async function snapshotProblem(
  address: string,
  { snapshot }: Notified,
  client: Client,
): Promise<string | null> {
  const request = { url: snapshot.uri, method: 'HEAD' } as const;
  const { status } = await fetchFrom(address, request, client, async () => null);
  return status === 200 ? null : `HTTP status ${status} for the snapshot`;
}

const relevant = (headers: IncomingHttpHeaders): Readonly<Record<string, string>> =>
  Object.fromEntries(
    shownHeaders.flatMap((name) => {
      const value = headers[name];
      return value === undefined ? [] : [[name, sanitiseText(String(value))]];
    }),
  );

export function lastModified(headers: IncomingHttpHeaders): number | null {
  const time = Date.parse(headers['last-modified'] ?? '');
  return Number.isNaN(time) ? null : time;
}

/** Checks a cache's Age header. A comparison would miss stale copies if those of all addresses are equally old. */
function staleProblem({ age }: IncomingHttpHeaders): string | null {
  const seconds = Number(age ?? 0);
  return seconds > lateSeconds
    ? `a cache answers with a copy that is ${seconds} s old, and ${cacheSeconds} s are allowed`
    : null;
}

function cacheNotes({ 'cache-control': control = '' }: IncomingHttpHeaders): readonly string[] {
  // A CDN goes by s-maxage, if there is one.
  const match = /\bs-maxage=(\d+)/.exec(control) ?? /\bmax-age=(\d+)/.exec(control);
  const seconds = Number(match?.[1] ?? 0);
  return seconds > cacheSeconds
    ? [`caches may keep the notification for ${seconds} s: clients see new content late`]
    : [];
}

const nameMismatchCode = 'ERR_TLS_CERT_ALTNAME_INVALID';

async function certificateProblem(
  address: string,
  uri: string,
  { certificate, certificateFault }: Answer<unknown>,
  { trust }: Client,
): Promise<string | null> {
  if (certificate === undefined) return null;
  const dateProblem = certificateTimeProblem(sentChain(certificate), Date.now());
  if (dateProblem !== null || certificateFault === null) return dateProblem;
  const { hostname: name, port } = new URL(uri);
  const { fault, warning } = await judgeAsClient(
    (view) => verifyServerAt(address, Number(port || 443), view),
    { name, trust },
  );
  const verdictText = fault ?? warning;
  if (verdictText !== undefined) return sanitiseText(`its certificate ${verdictText}`);
  // `judgeAsClient` accepts wildcards that Node refuses.
  return certificateFault === nameMismatchCode
    ? null
    : 'its certificate is from a TLS CA that this machine does not know. If it is your own, give it with --ca-file';
}
