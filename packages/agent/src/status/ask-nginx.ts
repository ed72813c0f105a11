import type { SecureContext, TLSSocket } from 'node:tls';
import { mebibyte, nginxHealthPort } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import {
  type CertificateChain,
  describeCertificate,
  sentChain,
} from '@krillmanager/tls/certificates/chain-expiry';
import { certificateTimeProblem } from '@krillmanager/tls/certificates/time-problem';

const timeoutMs = 3000;

/** A domain name that NGINX serves on this machine. */
export interface HttpsEndpoint {
  readonly name: string;
  readonly trust: SecureContext;
  readonly port: number;
}

export interface NginxAnswer {
  readonly status: number;
  readonly text: string;
  /** The fault in the certificate's validity period; null if there is none. */
  readonly certificateProblem: string | null;
  readonly certificate: PresentedCertificate | null;
}

export type PresentedCertificate = ReturnType<typeof describeCertificate>;

/**
 * Sends an HTTPS request to the local NGINX, as a client would.
 * @throws Error for an invalid certificate. One that is only outside its validity period is
 *   reported instead
 */
export async function askNginx(
  { name, trust, port }: HttpsEndpoint,
  { method, path }: { readonly method: 'GET' | 'HEAD'; readonly path: string },
): Promise<NginxAnswer> {
  let certificateInfo: Omit<NginxAnswer, 'status' | 'text'> = {
    certificate: null,
    certificateProblem: null,
  };
  const { status, body } = await askHttp(`https://127.0.0.1:${port}${path}`, {
    method,
    servername: name,
    secureContext: trust,
    headers: { host: name, 'user-agent': 'krillmanager-agent' },
    timeoutMs,
    largestBytes: 16 * mebibyte,
    // The certificate is checked below.
    rejectUnauthorized: false,
    inspect: (answer) => {
      const socket = answer.socket as TLSSocket;
      // Node returns the certificate only at the first call.
      const leaf = socket.getPeerX509Certificate();
      const chain = leaf && sentChain(leaf);
      certificateInfo = {
        certificateProblem: certificateProblem(socket, chain, Date.now()),
        certificate: chain === undefined ? null : describeCertificate(chain),
      };
    },
  });
  return { status, text: body.toString('latin1'), ...certificateInfo };
}

/** TLS errors for a certificate, or one in its chain, that is outside its validity period. */
const validityErrors: readonly string[] = ['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID'];

/**
 * The fault in the validity period of a server's certificate; null if there is none. This does not
 * count as a failure of the server, because clients that refuse it may still use rsync.
 * @throws Error if the certificate has any other fault
 */
function certificateProblem(
  socket: TLSSocket,
  chain: CertificateChain | undefined,
  nowMs: number,
): string | null {
  const fault = socket.authorized ? null : String(socket.authorizationError);
  if (fault !== null && !validityErrors.includes(fault))
    throw new Error(`another certificate: ${fault}`);
  if (chain === undefined) return null;
  return (
    certificateTimeProblem(chain, nowMs) ?? (fault && `in the chain of its certificate: ${fault}`)
  );
}

/** NGINX's own answer, which names the files that it has loaded. @throws Error if there is none */
export async function nginxHealth(waitMs: number = timeoutMs): Promise<string> {
  const url = `http://127.0.0.1:${nginxHealthPort}/healthz`;
  const { status, body } = await askHttp(url, { timeoutMs: waitMs });
  if (status !== 200) throw new Error(`status ${status}`);
  return body.toString();
}
