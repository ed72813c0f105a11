import type { X509Certificate } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { isIPv6, type LookupFunction } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import { sendRequest } from '@krillmanager/host';

export interface Client {
  /** The TLS CAs that relying parties trust. */
  readonly trust: SecureContext;
  /** Ends the whole probe. */
  readonly stop: AbortSignal;
}

/** Milliseconds from the beginning of a request to the end of each step. */
export interface StepTimes {
  readonly connect: number;
  readonly tls: number;
  readonly answer: number;
  readonly total: number;
}

export interface Answer<T> {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** OpenSSL's code for the reason why clients refuse the certificate; null if they accept it. */
  readonly certificateFault: string | null;
  readonly certificate: X509Certificate | undefined;
  readonly body: T;
  readonly ms: StepTimes;
}

interface Request {
  readonly url: string;
  readonly method: 'GET' | 'HEAD';
  /** The caller can read a compressed body. */
  readonly gzip?: boolean;
}

const timeoutMs = 10_000;

const maxRedirects = 5;

/** Asks one address of a name. Like relying parties, it follows redirects within the origin (RFC 9674). */
export async function fetchFrom<T>(
  address: string,
  asked: Request,
  client: Client,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<Answer<T>> {
  let { url } = asked;
  for (let redirects = 0; redirects <= maxRedirects; redirects += 1) {
    const from = url;
    const answer = await fetchOnce(address, { ...asked, url }, client, async (response) => {
      const next = redirectOf(response, from);
      return next === null ? { body: await read(response) } : { next };
    });
    if (answer.body.next === undefined) return { ...answer, body: answer.body.body as T };
    url = answer.body.next;
  }
  throw new Error(`more than ${maxRedirects} redirects`);
}

function redirectOf({ statusCode = 0, headers }: IncomingMessage, from: string): string | null {
  if (![301, 302, 303, 307, 308].includes(statusCode) || headers.location === undefined)
    return null;
  const to = URL.parse(headers.location, from);
  return to?.origin === new URL(from).origin ? to.href : null;
}

/** A certificate that clients refuse is reported and does not end the request, so the content is known in any case. */
async function fetchOnce<T>(
  address: string,
  { url, method, gzip = false }: Request,
  { trust, stop }: Client,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<Answer<T>> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(timeoutMs)]);
  const startedAt = performance.now();
  const elapsedMs = () => Math.round(performance.now() - startedAt);
  const ms = { connect: 0, tls: 0 };
  const options = {
    method,
    signal,
    lookup: alwaysTo(address),
    secureContext: trust,
    agent: false,
    headers: { 'user-agent': 'krillmanager-probe', ...(gzip && { 'accept-encoding': 'gzip' }) },
    rejectUnauthorized: false,
  };
  const asked = request(url, options);
  asked.once('socket', (socket) => {
    socket.once('connect', () => Object.assign(ms, { connect: elapsedMs() }));
    socket.once('secureConnect', () => Object.assign(ms, { tls: elapsedMs() }));
  });
  try {
    const response = await sendRequest(asked);
    const answer = elapsedMs();
    // Read first, because the connection may be gone once the body is read.
    const presented = presentedBy(response.socket as TLSSocket);
    const body = await read(response);
    const { statusCode: status = 0, headers } = response;
    return { status, headers, ...presented, body, ms: { ...ms, answer, total: elapsedMs() } };
  } catch (error) {
    if (signal.aborted) throw new Error(`no complete answer after ${elapsedMs()} ms`);
    throw error;
  } finally {
    asked.destroy();
  }
}

const presentedBy = (socket: TLSSocket) => ({
  certificateFault: socket.authorized ? null : String(socket.authorizationError),
  certificate: socket.getPeerX509Certificate(),
});

const alwaysTo =
  (address: string): LookupFunction =>
  (_name, { all }, callback) => {
    const family = isIPv6(address) ? 6 : 4;
    if (all) callback(null, [{ address, family }]);
    else callback(null, address, family);
  };
