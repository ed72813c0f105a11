import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type Duplex, duplexPair } from 'node:stream';
import {
  connect,
  createSecureContext,
  rootCertificates,
  type SecureContext,
  type SecureContextOptions,
  TLSSocket,
} from 'node:tls';
import { covers, sniName } from '@krillmanager/core';
import { certificateNames } from './certificate-names.ts';
import { sentChain } from './chain-expiry.ts';
import { type ChainEnd, endOfChain, issuersOf, subjectName } from './describe-chain.ts';
import { keptContext } from './kept-context.ts';

/** Node refuses a wildcard below a top-level domain, so this module compares the names itself. */
const nameMismatchCode = 'ERR_TLS_CERT_ALTNAME_INVALID';

/** The texts continue the words "the certificate". */
export interface ClientVerdict {
  readonly fault?: string;
  readonly warning?: string;
}

interface ClientSituation extends ClientView {
  /** Certificates that clients get today. */
  readonly served?: readonly X509Certificate[];
  /** Judges a chain that leads to no TLS CA known to the client. */
  readonly judgeEnd?: (end: ChainEnd) => ClientVerdict;
}

/**
 * A client's verdict on the certificates that a server presents. It leaves out the validity period,
 * which callers judge by their own rules.
 * @param shakeHands connects to a server, or to a pair that is not served yet
 * @throws Error if there is no handshake
 */
export async function judgeAsClient(
  shakeHands: (view: ClientView) => Promise<HandshakeResult>,
  { name, trust, served, judgeEnd = describeEnd }: ClientSituation,
): Promise<ClientVerdict> {
  const refused = (because: string) => ({ fault: `would be refused by clients: ${because}` });
  const { fault, certificates } = await shakeHands({ name, trust });
  const [leaf, ...others] = certificates;
  if (leaf === undefined) return refused('the server shows none');
  const names = certificateNames(leaf);
  if (!covers(names, name)) return refused(`it is not for ${name}, but for ${names.join(', ')}`);
  if (!isCurrent(leaf) || fault === null || fault === nameMismatchCode) return {};
  // Retry while trusting the top of the chain. If that passes, the only fault is an unknown or missing issuer.
  const top = issuersOf(leaf, others).at(-1) ?? leaf;
  const lastTrusted = createSecureContext({ ca: top.toString(), allowPartialTrustChain: true });
  const secondResult = await shakeHands({ name, trust: lastTrusted });
  return secondResult.fault === null || secondResult.fault === nameMismatchCode
    ? judgeEnd(endOfChain(certificates, served))
    : refused(explain(secondResult.fault, certificates));
}

const isCurrent = ({ validFromDate, validToDate }: X509Certificate): boolean =>
  validFromDate.getTime() <= Date.now() && Date.now() < validToDate.getTime();

function explain(fault: string, certificates: readonly X509Certificate[]): string {
  const now = Date.now();
  const expired = certificates.find(({ validToDate }) => validToDate.getTime() < now);
  if (fault === 'CERT_HAS_EXPIRED' && expired !== undefined) {
    return `the certificate of "${subjectName(expired)}" in it expired at ${expired.validToDate.toISOString()}`;
  }
  return fault === 'INVALID_PURPOSE' ? 'it is not for servers (extendedKeyUsage)' : fault;
}

function describeEnd({ kind, issuer, source }: ChainEnd): ClientVerdict {
  // A private root that was given with the certificate is no mistake.
  if (kind === 'private') return {};
  if (kind === 'self-signed') {
    return { warning: 'is self-signed: only clients that were given it can verify it' };
  }
  const sourceText = source === null ? '' : ` (it is at ${source})`;
  if (kind === 'missing') {
    return {
      fault: `comes without the certificate of "${issuer}", the intermediate TLS CA that signed it: clients cannot verify it. Add that${sourceText}; certbot has both in fullchain.pem`,
    };
  }
  const add = `add its certificate${sourceText}`;
  return {
    warning: `ends at "${issuer}", which this server does not know. If that is an intermediate TLS CA, clients cannot verify the certificate: ${add}. If it is a root that clients trust, add it too, to silence this warning`,
  };
}

/** What a server presented to a client that asked for a name. */
interface HandshakeResult {
  /** OpenSSL's code for the reason why the client cannot verify it; null if it can. */
  readonly fault: string | null;
  /** In the server's order, its own certificate first. */
  readonly certificates: readonly X509Certificate[];
}

interface ClientView {
  readonly name: string;
  /** The TLS CAs that the client trusts. */
  readonly trust: SecureContext;
}

const timeoutMs = 3000;

/** @throws Error if there is no handshake */
export const verifyServerAt = (
  host: string,
  port: number,
  view: ClientView,
): Promise<HandshakeResult> => handshake({ host, port }, view);

/** Connects to a server on this machine. @throws Error if there is no handshake */
export const verifyServer = (port: number, view: ClientView): Promise<HandshakeResult> =>
  verifyServerAt('127.0.0.1', port, view);

/**
 * Presents a pair to a client in this process, as NGINX would do.
 * @throws Error if no server would start with the pair
 */
export async function verifyPair(
  pair: Required<Pick<SecureContextOptions, 'cert' | 'key'>>,
  view: ClientView,
): Promise<HandshakeResult> {
  const [serverEnd, clientEnd] = duplexPair();
  const server = new TLSSocket(serverEnd, {
    isServer: true,
    secureContext: createSecureContext(pair),
  });
  // The client reports the same failure.
  server.on('error', () => undefined);
  try {
    return await handshake({ socket: clientEnd }, view);
  } finally {
    server.destroy();
  }
}

async function handshake(
  to: { readonly host: string; readonly port: number } | { readonly socket: Duplex },
  { name, trust }: ClientView,
): Promise<HandshakeResult> {
  const options = { servername: sniName(name), secureContext: trust, rejectUnauthorized: false };
  const client = connect({ ...to, ...options });
  client.setTimeout(timeoutMs, () =>
    client.destroy(new Error(`no TLS handshake within ${timeoutMs} ms`)),
  );
  try {
    await once(client, 'secureConnect');
    const fault = client.authorized ? null : String(client.authorizationError);
    const leaf = client.getPeerX509Certificate();
    return { fault, certificates: leaf === undefined ? [] : sentChain(leaf) };
  } finally {
    client.destroy();
  }
}

const debianCaBundle = '/etc/ssl/certs/ca-certificates.crt';

const contextOf = keptContext();

/**
 * The TLS CAs that clients usually trust: those of this system, and Mozilla's. The file is read each
 * time, because the operator may add one.
 * @param extraPem further ones, in PEM
 */
export async function trustedCas(extraPem = ''): Promise<SecureContext> {
  const systemPem = await readFile(process.env.SSL_CERT_FILE ?? debianCaBundle, 'utf8').catch(
    () => '',
  );
  return contextOf({ ca: [extraPem, systemPem, ...rootCertificates].join('\n') });
}
