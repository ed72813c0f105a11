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

export interface AcmeOptions {
  readonly sleep: (ms: number) => Promise<void>;
  readonly directory: string;
  /** PEM of the TLS CA of the directory's own certificate; null: a public one. */
  readonly authority: string | null;
  /** The account's key, PEM. */
  readonly key: string;
  readonly email: string;
  readonly binding: AccountBinding | null;
  /** The program that sets DNS records for challenges; null: NGINX answers on port 80. */
  readonly dnsHook: DnsHook | null;
  readonly proxy: ProxySettings;
  /** A tmpfs for the key of a request. */
  readonly scratch?: string;
}

export interface AcmeOrder {
  readonly names: readonly string[];
  /** The key of the new certificate. */
  readonly key: Secret;
  /** The URL of an earlier order for the same names and key, which is resumed if it still can be. */
  readonly earlierOrderUrl: string | null;
  /** The certificate that the new one replaces, by its identifier; null if there is none. */
  readonly replaces: string | null;
  /** Called with the order's URL before anything else. */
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

const nonceTries = 10;
const pollMs = { usual: 1000, longest: 30_000, timeout: 300_000 } as const;

export type AcmeClient = ReturnType<typeof acmeClient>;

/** A client of one ACME directory (RFC 8555), for challenges that NGINX answers by itself. */
export function acmeClient(options: AcmeOptions) {
  const { key, email, binding, dnsHook, scratch } = options;
  const ask = askDirectory(options.authority, options.proxy);
  let cachedDirectory: Promise<Directory> | undefined;
  let nonce: string | undefined;
  let account: string | undefined;

  const directory = (): Promise<Directory> => {
    cachedDirectory ??= ask('GET', options.directory).then((answer) => parsed<Directory>(answer));
    return cachedDirectory;
  };

  const post = async (
    url: string,
    payload: object | null,
    triesLeft = nonceTries,
  ): Promise<Answer> => {
    const fetchNonce = async () =>
      (await ask('HEAD', (await directory()).newNonce)).headers['replay-nonce'];
    const savedNonce = nonce;
    // Each nonce is for one request, and requests for several names run at the same time.
    nonce = undefined;
    const requestNonce = savedNonce ?? (await fetchNonce());
    const sender = account === undefined ? { jwk: publicJwk(key) } : { kid: account };
    const answer = await ask(
      'POST',
      url,
      signedRequest(key, { ...sender, nonce: requestNonce, url }, payload),
    );
    nonce = answer.headers['replay-nonce']?.toString();
    if (answer.status < 400) return answer;
    const problem = problemOf(answer);
    // A nonce may be outdated at any time, and the answer has a new one (RFC 8555, 6.5).
    if (problem.kind !== 'badNonce' || triesLeft === 0) throw problem;
    return post(url, payload, triesLeft - 1);
  };

  /** Opens the account, or finds the one that this key has. */
  const open = async (): Promise<void> => {
    account = undefined;
    const { newAccount } = await directory();
    const answer = await post(newAccount, {
      termsOfServiceAgreed: true,
      contact: [`mailto:${email}`],
      ...(binding && { externalAccountBinding: boundAccount(key, newAccount, binding) }),
    });
    account = locationOf(answer);
  };

  const get = async <T>(url: string): Promise<T> => parsed<T>(await post(url, null));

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
      const resource = await get<Order>(earlierOrderUrl).catch(() => null);
      if (resource !== null && resource.status !== 'invalid') return earlierOrderUrl;
    }
    const { newOrder, renewalInfo } = await directory();
    const identifiers = names.map((value) => ({ type: 'dns', value }));
    const orderRequest = { identifiers, ...(renewalInfo && replaces && { replaces }) };
    const answer = await post(newOrder, orderRequest).catch((error: unknown) => {
      // The ACME server may not know that certificate any more, or have replaced it already.
      const isReplacesRefused = 'replaces' in orderRequest && error instanceof AcmeProblem;
      if (isReplacesRefused && error.kind !== 'rateLimited') return post(newOrder, { identifiers });
      throw error;
    });
    const url = locationOf(answer);
    await onPlaced(url);
    return url;
  };

  const validate = async (url: string, log: AcmeOrder['log']): Promise<void> => {
    const { status, identifier, challenges } = await get<Authorization>(url);
    if (status === 'valid') return;
    const challengeType = dnsHook === null ? 'http-01' : 'dns-01';
    const challenge = challenges.find(({ type }) => type === challengeType);
    if (challenge === undefined) {
      throw new Error(`${hostOf(url)} does not validate ${identifier.value} by ${challengeType}`);
    }
    const answer = async (): Promise<Authorization> => {
      if (challenge.status === 'pending') await post(challenge.url, {});
      return awaitSettled<Authorization>(url, ['pending']);
    };
    let authorization: Authorization;
    if (dnsHook === null) {
      log(`${hostOf(url)} asks ${identifier.value} on port 80`);
      authorization = await answer();
    } else {
      const record = dnsAnswer(identifier.value, challenge.token, key);
      log(`${dnsHook.program} sets ${record.name}`);
      authorization = await withDnsRecord(dnsHook, record, answer);
    }
    if (authorization.status === 'valid') return;
    const error = authorization.challenges.find((each) => each.error)?.error ?? {};
    throw new AcmeProblem(error, 0, identifier.value);
  };

  const validateAll = async (urls: readonly string[], log: AcmeOrder['log']): Promise<void> => {
    if (dnsHook !== null) {
      // The operator's program may change one file for all names.
      for (const url of urls) await validate(url, log);
      return;
    }
    await allEnded(urls.map((each) => validate(each, log)));
  };

  const obtain = async (order: AcmeOrder): Promise<string> => {
    await open();
    const url = await placeOrder(order);
    const { authorizations } = await get<Order>(url);
    await validateAll(authorizations, order.log);
    const readyOrder = await awaitSettled<Order>(url, ['pending']);
    if (readyOrder.status === 'ready') {
      const csr = await serverRequest(order.key, order.names, scratch);
      await post(readyOrder.finalize, { csr: csr.toString('base64url') });
    }
    const { error, certificate } = await awaitSettled<Order>(url, ['ready', 'processing']);
    if (certificate === undefined) throw new AcmeProblem(error ?? {});
    return (await post(certificate, null)).text;
  };

  return {
    /** The new certificate with its chain, in PEM. @throws AcmeProblem if the ACME server refuses */
    obtain,
    /** When the ACME server wants a certificate to be renewed; null if it does not say (RFC 9773). */
    renewal: async (certificate: string): Promise<SuggestedRenewal | null> => {
      const { renewalInfo } = await directory();
      if (renewalInfo === undefined) return null;
      const answer = await ask('GET', `${renewalInfo}/${certificate}`);
      if (answer.status !== 200) throw problemOf(answer);
      const window = renewalWindow(answer.text);
      return window && { ...window, askAgainMs: retryAfter(answer, Date.now()) };
    },
  };
}

export interface SuggestedRenewal extends RenewalWindow {
  /** Milliseconds since the epoch; null if the ACME server does not say. */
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
