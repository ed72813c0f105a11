import { once } from 'node:events';
import { type ClientRequest, request as http, type IncomingMessage } from 'node:http';
import { request as https, type RequestOptions } from 'node:https';
import type { SecureContext } from 'node:tls';
import { mebibyte } from '@krillmanager/core';

export interface HttpQuestion extends RequestOptions {
  /** For the whole answer. */
  readonly timeoutMs: number;
  /** A server that is down is detected earlier. */
  readonly connectTimeoutMs?: number;
  /** One MiB if absent. */
  readonly largestBytes?: number;
  readonly body?: string | Buffer;
  readonly secureContext?: SecureContext;
  /** Sees the answer while its connection is open. If it throws, the request fails. */
  readonly inspect?: (answer: IncomingMessage) => void;
}

/** Returns when the answer begins. From then on, the answer's own end tells of a failure. */
export async function sendRequest(request: ClientRequest, body?: string | Buffer) {
  const [answer] = await once(request.on('error', () => undefined).end(body), 'response');
  return answer as IncomingMessage;
}

/** A short request, over a connection of its own. @throws Error unless the whole answer comes in time */
export async function askHttp(url: string, question: HttpQuestion) {
  const {
    timeoutMs,
    connectTimeoutMs,
    largestBytes = mebibyte,
    body,
    inspect,
    ...options
  } = question;
  const signal = AbortSignal.timeout(timeoutMs);
  const request = (url.startsWith('https:') ? https : http)(url, {
    agent: false,
    ...options,
    signal,
  });
  if (connectTimeoutMs !== undefined) {
    const timer = setTimeout(() => request.destroy(new Error('no connection')), connectTimeoutMs);
    const stopTimer = (): void => clearTimeout(timer);
    request.once('close', stopTimer).once('socket', (socket) => socket.once('connect', stopTimer));
  }
  try {
    const answer = await sendRequest(request, body);
    inspect?.(answer);
    const { statusCode: status = 0, headers } = answer;
    return { status, headers, body: await readAtMost(answer, largestBytes) };
  } catch (cause) {
    request.destroy();
    throw signal.aborted ? new Error(`no answer within ${timeoutMs / 1000} s`, { cause }) : cause;
  }
}

export async function readAtMost(
  answer: AsyncIterable<Buffer>,
  largestBytes: number,
  tooLong = 'its answer is too long',
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of answer) {
    length += chunk.length;
    if (length > largestBytes) throw new Error(tooLong);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
