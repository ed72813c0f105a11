import type { Agent } from 'node:https';
import type { VolumeFiles } from '@krillmanager/core';
import {
  field,
  krillTlsName,
  mebibyte,
  nginxHealthPort,
  onVolume,
  parseOrNull,
  printable,
  recordOf,
} from '@krillmanager/core';
import { askHttp } from '@krillmanager/host/network/http';

/** Sends one request. @throws Error unless Krill answers with status 200 in time */
export type KrillTransport = (
  path: string,
  method: 'GET' | 'POST' | 'DELETE',
  body?: object,
  headers?: Readonly<Record<string, string>>,
) => Promise<Buffer>;

/** Krill, or a proxy before it, has answered with another status than 200. */
export class KrillApiError extends Error {
  readonly status: number;
  /** Krill's name for the error, such as "ca-unknown". Null if the answer is not Krill's own. */
  readonly label: string | null;

  constructor(status: number, message: string, label: string | null = null) {
    super(message);
    this.status = status;
    this.label = label;
  }
}

const errorSchema = recordOf(() => ({ label: field.text, msg: field.text }));

function apiError(request: string, status: number, body: string): KrillApiError {
  const error = parseOrNull(body, errorSchema);
  const reason = printable((error?.msg ?? body).slice(0, 300))
    .replaceAll(/ +/g, ' ')
    .trim();
  const what = error === null ? `${request} has the status ${status}` : `Krill refuses ${request}`;
  const label = error === null ? '' : ` (${printable(error.label)})`;
  return new KrillApiError(status, `${what}${reason && `: ${reason}`}${label}`, error?.label);
}

/** A CA with many ROAs or children has long answers. */
const defaultMaxBytes = 128 * mebibyte;

/** @param requestOptions gives the options of each request, such as its credentials */
export const overHttp =
  (origin: string, requestOptions: () => Promise<Parameters<typeof askHttp>[1]>): KrillTransport =>
  async (path, method, body, headers) => {
    const options = await requestOptions();
    const answer = await askHttp(`${origin}${path}`, {
      largestBytes: defaultMaxBytes,
      ...options,
      headers: { ...options.headers, ...headers },
      ...(body && { body: JSON.stringify(body) }),
      method,
    });
    if (answer.status === 200) return answer.body;
    throw apiError(`${method} ${path}`, answer.status, answer.body.toString());
  };

/** Longer than the loss of another node stalls the volume, which delays some of Krill's answers. */
const defaultTimeoutMs = 10_000;

/** Krill's own socket needs no token, because this process's user is the administrator there. */
export const overSocket = (
  socketPath: string,
  timeoutMs = defaultTimeoutMs,
  largestBytes = defaultMaxBytes,
): KrillTransport =>
  overHttp('http://localhost', async () => ({ socketPath, timeoutMs, largestBytes }));

/**
 * On this address, this node's NGINX forwards to Krill, wherever it runs. The token is read once,
 * so make a new transport for each piece of work.
 * @param agent keeps connections open. Without it, each request has its own
 */
export function throughNginx(
  files: Pick<VolumeFiles, 'read'>,
  timeoutMs = defaultTimeoutMs,
  agent: Agent | false = false,
): KrillTransport {
  const readOptions = async () => ({
    timeoutMs,
    agent,
    servername: krillTlsName,
    ca: (await files.read(onVolume.tlsCa)) ?? '',
    headers: { authorization: `Bearer ${(await files.read(onVolume.krillToken))?.trim()}` },
  });
  let options: Awaited<ReturnType<typeof readOptions>> | undefined;
  return overHttp(`https://127.0.0.2:${nginxHealthPort}`, async () => {
    options ??= await readOptions();
    return options;
  });
}
