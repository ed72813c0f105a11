import type { ProxySettings, Secret } from '@krillmanager/core';
import { allEnded } from '@krillmanager/core';
import { serverRequest } from '../certificates/openssl-certificates.ts';
import {
  type AccountBinding,
  boundAccount,
  dnsAnswer,
  publicJwk,
  signedRequest,
} from './account-key.ts';
import { AcmeProblem, type ProblemDocument } from './acme-problem.ts';
import { type Answer, askDirectory, retryAfter } from './ask-directory.ts';
import { type DnsHook, withDnsRecord } from './dns-record.ts';
import { type RenewalWindow, renewalWindow } from './renewal-info.ts';

// An ACME client (RFC 8555), by which the cluster gets its HTTPS certificate, e.g. from Let's Encrypt. `obtain` opens
// the account, places an order for the domain names, proves control of each name (an authorization, by one challenge),
// sends the CSR, and downloads the certificate. For http-01, our NGINX answers every token with the account key's
// thumbprint, so no file is written. For dns-01, the operator's program sets a TXT record.

export interface AcmeOptions {
  readonly sleep: (ms: number) => Promise<void>;
  /** The URL of the ACME server's directory, which lists its endpoints. */
  readonly directory: string;
  /** PEM of the TLS CA that signed the ACME server's HTTPS certificate; null: trust the public TLS CAs. */
  readonly authority: string | null;
  /** The account's key, PEM. */
  readonly key: string;
  readonly email: string;
  readonly binding: AccountBinding | null;
  /** The program that sets DNS records for challenges; null: NGINX answers on port 80. */
  readonly dnsHook: DnsHook | null;
  readonly proxy: ProxySettings;
  /** A tmpfs directory, for the private key while openssl makes the CSR. */
  readonly scratch?: string;
}

export interface AcmeOrder {
  readonly names: readonly string[];
  /** The key of the new certificate. */
  readonly key: Secret;
  /** The URL of an earlier order for the same names and key, which is resumed if it still can be. */
  readonly earlierOrderUrl: string | null;
  /** The identifier (RFC 9773) of the certificate that the new one replaces; null if there is none. */
  readonly replaces: string | null;
  /** Called with the URL of a new order before its validation, so that the caller can store it and resume later. */
  readonly onPlaced: (url: string) => Promise<void>;
  readonly log: (line: string) => void;
}

interface Directory {
  readonly newNonce: string;
  readonly newAccount: string;
  readonly newOrder: string;
  readonly renewalInfo?: string;
}

interface Resource {
  readonly status: string;
  readonly error?: ProblemDocument;
}

interface Order extends Resource {
  readonly authorizations: readonly string[];
  readonly finalize: string;
  readonly certificate?: string;
}

interface Authorization extends Resource {
  readonly identifier: { readonly value: string };
  readonly challenges: readonly Challenge[];
}

interface Challenge extends Resource {
  readonly type: string;
  readonly url: string;
  readonly token: string;
}

const maxNonceRetries = 10;
const pollMs = { usual: 1000, longest: 30_000, timeout: 300_000 } as const;

export type AcmeClient = ReturnType<typeof acmeClient>;

export function acmeClient(options: AcmeOptions) {
  const { key, email, binding, dnsHook, scratch } = options;
  const ask = askDirectory(options.authority, options.proxy);
  let cachedDirectory: Promise<Directory> | undefined;
  /** The anti-replay nonce from the last response, until a request uses it. */
  let nonce: string | undefined;
  let accountUrl: string | undefined;

  const directory = (): Promise<Directory> => {
    cachedDirectory ??= ask('GET', options.directory).then((answer) => parsed<Directory>(answer));
    return cachedDirectory;
  };

  /** Sends a signed request. A null payload only reads the resource ("POST-as-GET"). */
  const post = async (
    url: string,
    payload: object | null,
    retriesLeft = maxNonceRetries,
  ): Promise<Answer> => {
    const fetchNonce = async () =>
      (await ask('HEAD', (await directory()).newNonce)).headers['replay-nonce'];
    const savedNonce = nonce;
    // A nonce is valid only once. Clear it before any `await`, because several names are validated in parallel.
    nonce = undefined;
    const requestNonce = savedNonce ?? (await fetchNonce());
    // A request carries the public key until the account has a URL, and that URL afterwards (RFC 8555, 6.2).
    const signer = accountUrl === undefined ? { jwk: publicJwk(key) } : { kid: accountUrl };
    const answer = await ask(
      'POST',
      url,
      signedRequest(key, { ...signer, nonce: requestNonce, url }, payload),
    );
    nonce = answer.headers['replay-nonce']?.toString();
    if (answer.status < 400) return answer;
    const problem = problemOf(answer);
    // A nonce may be outdated at any time, and the answer has a new one (RFC 8555, 6.5).
    if (problem.kind !== 'badNonce' || retriesLeft === 0) throw problem;
    return post(url, payload, retriesLeft - 1);
  };

  /** Creates the account, or finds this key's existing one. `binding` ties it to a customer of the ACME server. */
  const openAccount = async (): Promise<void> => {
    accountUrl = undefined;
    const { newAccount } = await directory();
    const answer = await post(newAccount, {
      termsOfServiceAgreed: true,
      contact: [`mailto:${email}`],
      ...(binding && { externalAccountBinding: boundAccount(key, newAccount, binding) }),
    });
    accountUrl = locationOf(answer);
  };

  const postAsGet = async <T>(url: string): Promise<T> => parsed<T>(await post(url, null));

  /** Polls until the resource has none of the `pending` statuses. */
  const awaitSettled = async <T extends Resource>(
    url: string,
    pending: readonly string[],
  ): Promise<T> => {
    const endMs = Date.now() + pollMs.timeout;
    for (;;) {
      const answer = await post(url, null);
      const resource = parsed<T>(answer);
      if (!pending.includes(resource.status)) return resource;
      const now = Date.now();
      if (now > endMs) throw new Error(`${hostOf(url)} did not decide within 5 minutes`);
      const delayMs = (retryAfter(answer, now) ?? now + pollMs.usual) - now;
      await options.sleep(Math.min(Math.max(delayMs, pollMs.usual), pollMs.longest));
    }
  };

  const placeOrder = async ({
    names,
    earlierOrderUrl,
    replaces,
    onPlaced,
  }: AcmeOrder): Promise<string> => {
    if (earlierOrderUrl !== null) {
      const earlierOrder = await postAsGet<Order>(earlierOrderUrl).catch(() => null);
      if (earlierOrder !== null && earlierOrder.status !== 'invalid') return earlierOrderUrl;
    }
    const { newOrder, renewalInfo } = await directory();
    const identifiers = names.map((value) => ({ type: 'dns', value }));
    const orderRequest = { identifiers, ...(renewalInfo && replaces && { replaces }) };
    const answer = await post(newOrder, orderRequest).catch((error: unknown) => {
      // Retry without `replaces`: the server may have forgotten the old certificate, or replaced it already.
      const isReplacesRefused = 'replaces' in orderRequest && error instanceof AcmeProblem;
      if (isReplacesRefused && error.kind !== 'rateLimited') return post(newOrder, { identifiers });
      throw error;
    });
    const url = locationOf(answer);
    await onPlaced(url);
    return url;
  };

  /** Proves control of one domain name. @param url of its authorization */
  const validate = async (url: string, log: AcmeOrder['log']): Promise<void> => {
    const { status, identifier, challenges } = await postAsGet<Authorization>(url);
    if (status === 'valid') return;
    const challengeType = dnsHook === null ? 'http-01' : 'dns-01';
    const challenge = challenges.find(({ type }) => type === challengeType);
    if (challenge === undefined) {
      throw new Error(`${hostOf(url)} does not validate ${identifier.value} by ${challengeType}`);
    }
    const runChallenge = async (): Promise<Authorization> => {
      // An empty object tells the server to check the challenge now.
      if (challenge.status === 'pending') await post(challenge.url, {});
      return awaitSettled<Authorization>(url, ['pending']);
    };
    let authorization: Authorization;
    if (dnsHook === null) {
      log(`${hostOf(url)} asks ${identifier.value} on port 80`);
      authorization = await runChallenge();
    } else {
      const record = dnsAnswer(identifier.value, challenge.token, key);
      log(`${dnsHook.program} sets ${record.name}`);
      authorization = await withDnsRecord(dnsHook, record, runChallenge);
    }
    if (authorization.status === 'valid') return;
    const error = authorization.challenges.find((each) => each.error)?.error ?? {};
    const noRetryAfter = 0;
    throw new AcmeProblem(error, noRetryAfter, identifier.value);
  };

  const validateAll = async (urls: readonly string[], log: AcmeOrder['log']): Promise<void> => {
    if (dnsHook !== null) {
      // One name at a time, because the DNS hook may edit the same zone file for all of them.
      for (const url of urls) await validate(url, log);
      return;
    }
    await allEnded(urls.map((each) => validate(each, log)));
  };

  const obtain = async (order: AcmeOrder): Promise<string> => {
    await openAccount();
    const url = await placeOrder(order);
    const { authorizations } = await postAsGet<Order>(url);
    await validateAll(authorizations, order.log);
    // An order goes from pending to ready, processing and valid. A resumed one may be past `ready` already.
    const authorizedOrder = await awaitSettled<Order>(url, ['pending']);
    if (authorizedOrder.status === 'ready') {
      const csr = await serverRequest(order.key, order.names, scratch);
      await post(authorizedOrder.finalize, { csr: csr.toString('base64url') });
    }
    const { error, certificate } = await awaitSettled<Order>(url, ['ready', 'processing']);
    if (certificate === undefined) throw new AcmeProblem(error ?? {});
    return (await post(certificate, null)).text;
  };

  return {
    /** The new certificate with its chain, in PEM. @throws AcmeProblem if the ACME server refuses */
    obtain,
    /** When the ACME server wants a certificate to be renewed; null if it does not say (RFC 9773). */
    renewal: async (certificateId: string): Promise<SuggestedRenewal | null> => {
      const { renewalInfo } = await directory();
      if (renewalInfo === undefined) return null;
      const answer = await ask('GET', `${renewalInfo}/${certificateId}`);
      if (answer.status !== 200) throw problemOf(answer);
      const window = renewalWindow(answer.text);
      return window && { ...window, askAgainMs: retryAfter(answer, Date.now()) };
    },
  };
}

export interface SuggestedRenewal extends RenewalWindow {
  /** When to ask for the window again, in milliseconds since the epoch; null if the ACME server does not say. */
  readonly askAgainMs: number | null;
}

const hostOf = (url: string): string => new URL(url).host;

function locationOf({ headers }: Answer): string {
  if (headers.location === undefined) throw new Error('the answer names no location');
  return headers.location;
}

function parsed<T>(answer: Answer): T {
  if (answer.status >= 400) throw problemOf(answer);
  return JSON.parse(answer.text) as T;
}

function problemOf(answer: Answer): AcmeProblem {
  const notBeforeMs = retryAfter(answer, Date.now()) ?? 0;
  try {
    return new AcmeProblem(JSON.parse(answer.text) as ProblemDocument, notBeforeMs);
  } catch {
    // A proxy or a server that is overloaded answers with a page.
    return new AcmeProblem({ detail: `HTTP status ${answer.status}` }, notBeforeMs);
  }
}
