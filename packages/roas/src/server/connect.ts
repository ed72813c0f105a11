/** Reaches a Krill and its repository from any machine. Credentials go only to Krill, and only over verified TLS. */
import { Agent } from 'node:https';
import { createSecureContext, getCACertificates } from 'node:tls';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { mebibyte, messageOf, minuteMs, type Secret, UserError } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host/files/read-text';
import { askHttp } from '@krillmanager/host/network/http';
import { type KrillApi, KrillApiError, krillApi, overHttp } from '@krillmanager/krill-api';

export interface ServerAccess {
  /** Without a slash at its end. */
  readonly url: string;
  /** Without a user, the secret is a token. */
  readonly user: string | undefined;
  readonly secret: Secret;
  /** Further TLS CAs, in PEM. */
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
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  const { url, tlsCas, environment: proxyEnv } = access;
  const ca = [...getCACertificates('default'), ...getCACertificates('system'), ...tlsCas];
  const agent = new Agent({
    keepAlive: true,
    proxyEnv,
    secureContext: createSecureContext({ ca: [...new Set(ca)] }),
    // NODE_TLS_REJECT_UNAUTHORIZED would send the password to anybody.
    rejectUnauthorized: true,
  });
  const transport = (authorization: string, limitMs = timeoutMs) =>
    overHttp(url, async () => ({
      timeoutMs: limitMs,
      headers: { authorization },
      ...(url.startsWith('https:') && { agent }),
    }));
  const download = async (file: string): Promise<Buffer> => {
    const { status, headers, body } = await askHttp(file, {
      agent,
      timeoutMs,
      largestBytes: maxDownloadBytes,
      headers: { 'accept-encoding': 'gzip', 'cache-control': 'no-cache' },
    });
    if (status !== 200) throw new Error(`${file} has the status ${status}`);
    if (headers['content-encoding'] !== 'gzip') return body;
    return promisify(gunzip)(body, { maxOutputLength: maxDownloadBytes });
  };
  try {
    const token = await logIn(access, transport).catch((cause: unknown) => {
      throw explainLogin(access, cause);
    });
    return await work({ url, api: krillApi(transport(`Bearer ${token}`)), download });
  } finally {
    agent.destroy();
  }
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

function explainLogin({ url, user }: ServerAccess, cause: unknown): UserError {
  const failure = (message: string, hint: string) => new UserError(message, { hint, cause });
  if (!(cause instanceof KrillApiError)) {
    const code = errorCode(cause) ?? '';
    return /CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code)
      ? failure(`the TLS certificate of ${url} is not trusted: ${messageOf(cause)}`, tlsHint)
      : failure(
          `cannot reach ${url}: ${messageOf(cause) || code}`,
          'check the URL, and the firewall',
        );
  }
  // Krill's own refusals are JSON with a "label". So this one is from NGINX's access list.
  if (cause.status === 403 && !cause.message.includes('"label"'))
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
  'use the name that the certificate has. If a private TLS CA has signed it, name that with --ca-file or KRILL_HTTPS_ROOT_CERTS';
