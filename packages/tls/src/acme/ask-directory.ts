import type { IncomingHttpHeaders } from 'node:http';
import { Agent } from 'node:https';
import { createSecureContext, type SecureContext } from 'node:tls';
import { messageOf, type ProxySettings, proxyEnvironment } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { trustedCas } from '../certificates/judge-as-client.ts';

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export type Ask = (method: 'GET' | 'HEAD' | 'POST', url: string, body?: object) => Promise<Answer>;

const timeoutMs = 30_000;

/** Requests to an ACME directory. @param tlsCa PEM of the only TLS CA to trust; null: the public ones */
export function askDirectory(tlsCa: string | null, proxy: ProxySettings): Ask {
  const agent = proxy.url !== undefined && new Agent({ proxyEnv: proxyEnvironment(proxy) });
  let trust: Promise<SecureContext> | undefined;
  return async (method, url, body) => {
    trust ??= tlsCa === null ? trustedCas() : Promise.resolve(createSecureContext({ ca: tlsCa }));
    const secureContext = await trust;
    const headers = {
      'user-agent': 'krillmanager',
      ...(body && { 'content-type': 'application/jose+json' }),
    };
    try {
      const request = { method, headers, secureContext, agent, timeoutMs };
      const answer = await askHttp(url, {
        ...request,
        ...(body && { body: JSON.stringify(body) }),
      });
      return { status: answer.status, headers: answer.headers, text: answer.body.toString() };
    } catch (cause) {
      throw new Error(`${new URL(url).host} does not answer: ${messageOf(cause)}`, { cause });
    }
  };
}

/** When a server wants the next request (RFC 9110, 10.2.3), milliseconds since the epoch; or null. */
export function retryAfter({ headers }: Pick<Answer, 'headers'>, nowMs: number): number | null {
  const text = headers['retry-after'];
  if (text === undefined) return null;
  const atMs = /^\d+$/.test(text) ? nowMs + Number(text) * 1000 : Date.parse(text);
  return Number.isNaN(atMs) ? null : atMs;
}
