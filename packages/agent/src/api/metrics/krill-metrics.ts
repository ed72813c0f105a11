import { request } from 'node:https';
import {
  type HostFiles,
  krillTlsName,
  messageOf,
  nginxHealthPort,
  paths,
} from '@krillmanager/core';
import { sendRequest } from '@krillmanager/host';
import { metricsType } from '@krillmanager/host/files/metrics-text';
import type { ContextOf } from '@krillmanager/tls/certificates/kept-context';
import type { Answer } from '../serve.ts';

/** Prometheus itself waits for 10 s. */
const timeoutMs = 9000;

/** On this address, this node's NGINX leads to Krill, wherever it runs (templates/nginx.conf). */
const krillProxy = { host: '127.0.0.2', port: nginxHealthPort };

/** Krill's own metrics. An RIR's Krill has many, so they are streamed. */
export function krillMetrics(local: HostFiles, contextOf: ContextOf, proxy = krillProxy) {
  return async (): Promise<Answer> => {
    const ca = (await local.read(`${paths.serving}/tls/authority.pem`)) ?? '';
    const options = {
      ...proxy,
      servername: krillTlsName,
      secureContext: contextOf({ ca }),
      agent: false,
      path: '/metrics',
      headers: { host: krillTlsName },
      timeout: timeoutMs,
    };
    const krillRequest = request(options);
    krillRequest.on('timeout', () =>
      krillRequest.destroy(new Error(`no answer within ${timeoutMs} ms`)),
    );
    try {
      const answer = await sendRequest(krillRequest);
      if (answer.statusCode === 200) return { status: 200, body: answer, type: metricsType };
      throw new Error(`status ${answer.resume().statusCode}`);
    } catch (cause) {
      const error = `Krill gives no metrics: ${messageOf(cause)}; see "krillmanager status"`;
      return { status: 503, body: { error } };
    }
  };
}
