import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, type AgentOptions, type RequestOptions, request } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  checkServerIdentity,
  createSecureContext,
  getCACertificates,
  type PeerCertificate,
} from 'node:tls';
import { createGunzip } from 'node:zlib';
import { decodeText } from '@krillmanager/core/decode-text';
import { sniName } from '@krillmanager/core/sni-name';
import { type Reason, refuse, SourceError } from '@krillmanager/rrdp/source-error';
import { errorCode, hasCode, KrillsyncError, messageOf, SourceMoved } from '../krillsync-error.ts';
import { gzipFreeBytes, gzipMaxRatio, type HttpsLimits, httpsLimits } from '../limits.ts';

export interface HttpsOptions {
  /** PEM. These certificates are trusted in addition to Node's and the system's. */
  readonly caFile?: string | undefined;
  /** Node's and the system's certificates are not trusted. */
  readonly trustsOnlyCaFile?: boolean;
  readonly auth?: string | undefined;
  readonly insecure?: boolean | undefined;
  /** Read for https_proxy and no_proxy. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly limits?: Partial<HttpsLimits>;
  readonly userAgent: string;
  /** Connects to this address, whatever the host's name resolves to. */
  readonly address?: string | undefined;
  /** The source of connections to `address`. Without one, the route decides. */
  readonly localAddress?: (() => string | undefined) | undefined;
  /** Sends this name (Host and SNI) instead of the URI's host. The certificate may be for either. */
  readonly name?: string | undefined;
}

const proxyNames = ['https_proxy', 'HTTPS_PROXY', 'no_proxy', 'NO_PROXY'];
const minVersion = 'TLSv1.2';
/** OpenSSL's error codes for a chain without a trusted TLS CA. */
const untrustedCodes = [
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
];
const redirects = [301, 302, 303, 307, 308];

export type HttpsFetcher = ReturnType<typeof httpsFetcher>;

/** An HTTPS client with a limit on every step. @throws KrillsyncError (usage) if the CA file cannot be read. */
export function httpsFetcher(httpsOptions: HttpsOptions) {
  const { auth, caFile, insecure, env, limits, userAgent, trustsOnlyCaFile } = httpsOptions;
  const { connectMs, idleMs, totalMs, ...retryLimits } = { ...httpsLimits, ...limits };
  const options: AgentOptions = {
    keepAlive: true,
    maxSockets: 4,
    minVersion,
    rejectUnauthorized: !insecure,
    proxyEnv: Object.fromEntries(proxyNames.map((name) => [name, env[name]])),
  };
  const agentTrusting = (extraCas: readonly string[]): Agent => {
    const ca = [...new Set([...(trustsOnlyCaFile ? [] : getCACertificates()), ...extraCas])];
    // Created once, because each connection would otherwise parse hundreds of CA certificates.
    return new Agent({ ...options, secureContext: createSecureContext({ ca, minVersion }) });
  };
  const ownCas = caFile === undefined ? [] : [readCaFile(caFile)];
  let agent = ownCas.length > 0 ? agentTrusting(ownCas) : new Agent(options);
  let trustsSystem = false;

  /** Adds the system's TLS CAs, which are slow to read, on demand. Returns false if there are none to add. */
  const trustSystem = (): boolean => {
    if (trustsSystem || trustsOnlyCaFile) return false;
    trustsSystem = true;
    agent.destroy();
    agent = agentTrusting([...ownCas, ...getCACertificates('system')]);
    return true;
  };

  const requestOnce = (url: URL, headers: Headers) =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const baseHeaders = { 'user-agent': userAgent, 'accept-encoding': 'gzip' };
      const clientRequest = request(url, {
        agent,
        auth,
        ...connectOptions(url, httpsOptions, { ...baseHeaders, ...headers }),
      });
      const abort = (why: string) => clientRequest.destroy(new Error(why));
      const totalTimer = setTimeout(abort, totalMs, `took over ${totalMs} ms`).unref();
      clientRequest.setTimeout(idleMs, () => abort(`nothing came for ${idleMs} ms`));
      clientRequest.once('socket', (socket) => {
        if (!socket.connecting) return;
        const timer = setTimeout(abort, connectMs, `no connection in ${connectMs} ms`);
        const done = () => clearTimeout(timer);
        socket.once('secureConnect', done).once('close', done);
      });
      clientRequest.on('close', () => {
        clearTimeout(totalTimer);
        // Has no effect after an answer or an error. Status 101 causes neither.
        reject(new Error('the connection ended without an answer'));
      });
      clientRequest.on('error', reject);
      clientRequest.on('response', resolve);
      clientRequest.end();
    });

  /** Repeats a request after a temporary failure (no connection, 5xx, 429), with growing pauses. */
  const requestWithRetries = async (url: URL, headers: Headers): Promise<IncomingMessage> => {
    const deadlineMs = performance.now() + totalMs;
    for (let attempt = 1; ; attempt += 1) {
      const isLast = () =>
        attempt >= retryLimits.attemptsMaxCount || performance.now() > deadlineMs;
      try {
        const response = await requestOnce(url, headers);
        const { statusCode = 0 } = response;
        if (isLast() || !(statusCode >= 500 || statusCode === 429)) return response;
        response.destroy();
      } catch (cause) {
        if (isUntrusted(cause) && trustSystem()) {
          attempt -= 1;
          continue;
        }
        const message = `cannot fetch ${url.href}: ${describeError(cause)}`;
        if (isLast()) throw refuse(message, { cause, reason: reasonOf(cause) });
      }
      await sleep(retryLimits.retryMs * 2 ** (attempt - 1) * (0.75 + Math.random() / 2));
    }
  };

  return {
    /** Follows redirects within the origin. @throws SourceError for all but 200 and 304. */
    get: async (url: URL, headers: Headers): Promise<IncomingMessage> => {
      let currentUrl = url;
      for (let hop = 0; hop <= retryLimits.redirectsMaxCount; hop += 1) {
        const response = await requestWithRetries(currentUrl, headers);
        const { statusCode = 0 } = response;
        if (statusCode === 200 || statusCode === 304) return response;
        response.destroy();
        if (!redirects.includes(statusCode)) throw statusError(currentUrl, statusCode);
        currentUrl = sameOrigin(currentUrl, response.headers.location);
      }
      throw refuse(`${url.href} redirects more than ${retryLimits.redirectsMaxCount} times`);
    },
    [Symbol.dispose]: () => agent.destroy(),
  };
}

type Headers = Readonly<Record<string, string>>;

function connectOptions(
  url: URL,
  { address = '', name, localAddress }: HttpsOptions,
  headers: Headers,
): RequestOptions {
  const family = isIP(address);
  // Answers asynchronously, as a resolver would: a connection without a route fails before TLS has set
  // up its socket.
  const lookup: LookupFunction = (_host, { all }, done) =>
    setImmediate(() => done(null, all ? [{ address, family }] : address, family));
  const lookupOptions = address ? { lookup, localAddress: localAddress?.() } : {};
  if (name === undefined) return { ...lookupOptions, headers };
  const check = (host: string, certificate: PeerCertificate) =>
    checkServerIdentity(host.replace(/^\[|\]$/g, ''), certificate);
  return {
    ...lookupOptions,
    headers: { ...headers, host: name },
    servername: sniName(name),
    // `check` returns an error or undefined, so `&&` accepts a certificate for either name.
    checkServerIdentity: (_host, certificate) =>
      check(url.hostname, certificate) && check(name, certificate),
  };
}

const isUntrusted = (error: unknown): boolean => hasCode(error, untrustedCodes);

function reasonOf(error: unknown): Reason | undefined {
  if (isUntrusted(error)) return 'certificate-untrusted';
  return errorCode(error) === 'ERR_TLS_CERT_ALTNAME_INVALID' ? 'certificate-name' : undefined;
}

/** Replaces Node's message, whose hint is for users who start Node themselves. */
function describeError(error: unknown): string {
  if (isUntrusted(error)) {
    return `its certificate is not from a trusted TLS CA (see --ca-file, or on a mirror publication.originAuthority): ${errorCode(error)}`;
  }
  const message = messageOf(error);
  return message.includes('wrong version number') ? 'the server there does not speak TLS' : message;
}

function readCaFile(caFile: string): string {
  let text: string | undefined;
  try {
    text = decodeText(readFileSync(caFile));
    // TLS silently ignores an invalid certificate and then trusts none.
    new X509Certificate(text);
    return text;
  } catch (cause) {
    const why = text === undefined ? messageOf(cause) : 'it has no certificate in PEM';
    throw new KrillsyncError('usage', `cannot read the CA file ${caFile}: ${why}`, { cause });
  }
}

/** RFC 9674, 2: a repository must not redirect to another origin. */
function sameOrigin(from: URL, location: string | undefined): URL {
  const to = location === undefined ? undefined : URL.parse(location, from.href);
  if (to && to.origin === from.origin && to.username === '' && to.password === '') return to;
  const where = JSON.stringify((location ?? '').slice(0, 300));
  throw refuse(`${from.href} redirects to ${where}, which is another origin`);
}

/** The source refused the request, e.g. because of its conditions or its size. */
export class RequestRefused extends SourceError {}

/** A gzip bomb, or a publisher's object that is very repetitive. */
export class GrowsTooMuch extends SourceMoved {}

function statusError(url: URL, status: number): SourceError {
  const message = `${url.href} answers ${status}`;
  if (status === 404 || status === 410) return new SourceMoved(message, { status });
  const isRequestError = status === 400 || status === 412 || status === 431;
  return isRequestError ? new RequestRefused(message, { status }) : refuse(message, { status });
}

export const wholeBody = async (url: URL, response: IncomingMessage, maxBytes: number) =>
  Buffer.concat(await Array.fromAsync(bodyOf(url, response, maxBytes)));

/** Reads a body in chunks. Limits the announced and the real size, before and after unpacking. */
export async function* bodyOf(
  url: URL,
  response: IncomingMessage,
  maxBytes: number,
): AsyncGenerator<Buffer> {
  const tooLarge = () => refuse(`${url.href} is larger than ${maxBytes} bytes`);
  if (Number(response.headers['content-length'] ?? 0) > maxBytes) {
    response.destroy();
    throw tooLarge();
  }
  let size = 0;
  try {
    const { stream, packedSize } = decodeBody(url, response);
    for await (const chunk of stream) {
      size += chunk.length;
      if (size > maxBytes) throw tooLarge();
      if (size > gzipFreeBytes && size > packedSize() * gzipMaxRatio) {
        throw new GrowsTooMuch(
          `${url.href} grows more than ${gzipMaxRatio} times when it is unpacked`,
        );
      }
      yield chunk;
    }
  } catch (cause) {
    response.destroy();
    if (cause instanceof SourceError) throw cause;
    const message = `${url.href} broke off after ${size} bytes: ${messageOf(cause)}`;
    throw new SourceMoved(message, { cause });
  }
}

function decodeBody(url: URL, response: IncomingMessage) {
  const encoding = response.headers['content-encoding']?.toLowerCase() || 'identity';
  if (encoding === 'identity') return { stream: response, packedSize: () => Infinity };
  if (encoding !== 'gzip' && encoding !== 'x-gzip') {
    throw refuse(`${url.href} comes with content-encoding ${JSON.stringify(encoding)}`);
  }
  const stream = createGunzip({ chunkSize: 256 * 1024 });
  pipeline(response, stream, () => {});
  return { stream, packedSize: () => stream.bytesWritten };
}
