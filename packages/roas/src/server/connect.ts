/** Reaches a Krill and its repository from any machine. Credentials go only to Krill, and only over verified TLS. */
import { X509Certificate } from 'node:crypto';
import { Agent } from 'node:https';
import { checkServerIdentity, createSecureContext, getCACertificates } from 'node:tls';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import {
  type Clock,
  mebibyte,
  messageOf,
  minuteMs,
  type Secret,
  UserError,
} from '@krillmanager/core';
import { errorCode } from '@krillmanager/host/files/read-text';
import { askHttp } from '@krillmanager/host/network/http';
import { type KrillApi, KrillApiError, krillApi, overHttp } from '@krillmanager/krill-api';
import { withNewAttempts } from '../plan-again.ts';
import { chooseProxy } from './choose-proxy.ts';

export interface ServerAccess {
  /** Without a slash at its end. */
  readonly url: string;
  /** Without a user, the secret is a token. */
  readonly user: string | undefined;
  readonly secret: Secret;
  /** Further TLS CAs, or the server's own certificate, in PEM. */
  readonly tlsCas: readonly string[];
  /** For HTTPS_PROXY and NO_PROXY. */
  readonly environment: NodeJS.ProcessEnv;
}

export interface Connection {
  readonly url: string;
  readonly api: KrillApi;
  /** Fetches an RRDP file, without credentials. */
  readonly download: (url: string) => Promise<Buffer>;
}

const timeoutMs = 5 * minuteMs;
const maxDownloadBytes = 1024 * mebibyte;

/** Logs in, and closes the connections after the work. @throws UserError */
export async function withConnection<T>(
  access: ServerAccess,
  attempts: { readonly clock: Clock; readonly log: (line: string) => void },
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  const { url } = access;
  using agents = openAgents(access);
  const krillAgent = url.startsWith('https:') && agents.agentFor(url);
  const transport = (authorization: string, limitMs = timeoutMs) =>
    overHttp(url, async () => ({
      timeoutMs: limitMs,
      headers: { authorization },
      agent: krillAgent,
    }));
  const download = async (file: string): Promise<Buffer> => {
    const { status, headers, body } = await askHttp(file, {
      agent: agents.agentFor(file),
      timeoutMs,
      largestBytes: maxDownloadBytes,
      headers: { 'accept-encoding': 'gzip', 'cache-control': 'no-cache' },
    });
    if (status !== 200) throw new Error(`${file} has the status ${status}`);
    if (headers['content-encoding'] !== 'gzip') return body;
    return promisify(gunzip)(body, { maxOutputLength: maxDownloadBytes });
  };
  const logInOnce = () =>
    logIn(access, transport).catch((cause: unknown) => {
      throw explainLogin(access, cause);
    });
  const token = await withNewAttempts(logInOnce, attempts, wasReached);
  return await work({ url, api: krillApi(transport(`Bearer ${token}`)), download });
}

/** A server that takes no connection at all most likely has a wrong URL, so the login does not wait for it. */
function wasReached(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : null;
  return cause instanceof KrillApiError ? cause.status === 502 : errorCode(cause) === 'ECONNRESET';
}

/** One agent for each proxy, and one for direct connections. */
function openAgents({ tlsCas, environment }: ServerAccess) {
  const ca = [...getCACertificates('default'), ...getCACertificates('system'), ...tlsCas];
  const secureContext = createSecureContext({ ca: [...new Set(ca)] });
  const givenFingerprints = new Set(tlsCas.map((pem) => new X509Certificate(pem).fingerprint256));
  const agents = new Map<string | undefined, Agent>();
  const newAgent = (proxy: string | undefined): Agent =>
    new Agent({
      keepAlive: true,
      proxyEnv: { https_proxy: proxy },
      secureContext,
      // NODE_TLS_REJECT_UNAUTHORIZED would send the password to anybody.
      rejectUnauthorized: true,
      // A plain Krill's own certificate has no host name. If it is the very one that was given, it needs none.
      checkServerIdentity: (host, certificate) =>
        givenFingerprints.has(certificate.fingerprint256)
          ? undefined
          : checkServerIdentity(host, certificate),
    });
  return {
    agentFor: (url: string): Agent =>
      agents.getOrInsertComputed(chooseProxy(url, environment)?.href, newAgent),
    [Symbol.dispose]: (): void => {
      for (const agent of agents.values()) agent.destroy();
    },
  };
}

/** A request waits two minutes at most for a Krill that fails over. */
const loginTimeoutMs = 2.5 * minuteMs;

async function logIn(
  { user, secret }: ServerAccess,
  transport: (authorization: string, limitMs: number) => ReturnType<typeof overHttp>,
): Promise<string> {
  if (user === undefined) {
    await transport(`Bearer ${secret.reveal()}`, loginTimeoutMs)('/api/v1/authorized', 'GET');
    return secret.reveal();
  }
  const credentials = Buffer.from(`${user}:${secret.reveal()}`).toString('base64');
  const answer = await transport(`Basic ${credentials}`, loginTimeoutMs)('/auth/login', 'POST');
  const token = /"token": ?"([!#-~]+)"/.exec(answer.toString())?.[1];
  if (token === undefined) throw new KrillApiError(404, 'its answer has no token');
  return token;
}

function explainLogin({ url, user, environment }: ServerAccess, cause: unknown): UserError {
  const failure = (message: string, hint: string) => new UserError(message, { hint, cause });
  if (!(cause instanceof KrillApiError)) {
    const code = errorCode(cause) ?? '';
    const proxy = url.startsWith('https:') ? chooseProxy(url, environment) : null;
    const route = `${url}${proxy ? ` through the proxy ${proxy.host}` : ''}`;
    if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code)) {
      const hint = proxy?.protocol === 'https:' ? `${tlsHint}. ${proxyTlsHint}` : tlsHint;
      return failure(`the TLS certificate of ${route} is not trusted: ${messageOf(cause)}`, hint);
    }
    return failure(
      `cannot reach ${route}: ${messageOf(cause) || code}`,
      proxy
        ? 'check the URL, HTTPS_PROXY and NO_PROXY. Status 407 means that the proxy wants a login: write it as http://USER:PASSWORD@HOST:PORT'
        : 'check the URL, and the firewall',
    );
  }
  // Krill's own refusals have a label. So this one is from NGINX's access list.
  if (cause.status === 403 && cause.label === null)
    return failure(`${url} refuses this machine`, "add its address to the cluster's access.krill");
  if (cause.status !== 401 && cause.status !== 403) {
    return failure(
      `${url} does not answer as Krill does: status ${cause.status}`,
      "give the URL of Krill's web interface, without /ui. If it is right, check that Krill runs",
    );
  }
  return user === undefined
    ? failure(`${url} refuses the token`, 'check KRILL_CLI_TOKEN or --token-file')
    : failure(
        `${url} refuses the user ${user}, or the password`,
        'check both; on a node, "krillmanager users list" shows the users. With OpenID Connect, use a token',
      );
}

const tlsHint =
  "give --ca-file or KRILL_HTTPS_ROOT_CERTS: the private TLS CA that has signed it for this host name, or the server's own certificate. A plain Krill has that in ssl/cert.pem";
const proxyTlsHint = "The proxy's own private CA belongs in NODE_EXTRA_CA_CERTS";
