import { request } from 'node:https';
import {
  type HostFiles,
  krillTlsName,
  messageOf,
  nginxHealthPort,
  paths,
} from '@krillmanager/core';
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
    return new Promise((resolve) => {
      const fail = (reason: string) =>
        resolve({
          status: 503,
          body: { error: `Krill gives no metrics: ${reason}; see "krillmanager status"` },
        });
      const krillRequest = request(options, (answer) => {
        if (answer.statusCode === 200) {
          return resolve({ status: 200, body: answer, type: metricsType });
        }
        answer.resume();
        return fail(`status ${answer.statusCode}`);
      });
      krillRequest.on('timeout', () =>
        krillRequest.destroy(new Error(`no answer within ${timeoutMs} ms`)),
      );
      krillRequest.on('error', (error) => fail(messageOf(error)));
      krillRequest.end();
    });
  };
}
