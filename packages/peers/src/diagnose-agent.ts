/** Finds out why an agent gives no answer on its plain port. */
import { agentPort, type Ip } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { busyMs, connectTimeoutMs } from './agent-answer.ts';
import { plainUrl } from './plain-port.ts';

/** True if the agent refuses this server: it belongs to a cluster that does not know this one. */
export const isForeign = (ip: Ip, port: number = agentPort): Promise<boolean> =>
  askHttp(plainUrl(ip, port, '/facts'), { timeoutMs: busyMs, connectTimeoutMs }).then(
    ({ status }) => status === 403,
    () => false,
  );

/** More than a jumbo frame, so that the request fills a packet with any MTU. */
const padding = { 'krillmanager-padding': 'x'.repeat(9300) };

/** True if the agent answers small requests, and twice no large one between them. */
export async function losesLargePackets(ip: Ip, port: number = agentPort): Promise<boolean> {
  const answers = (headers = {}) =>
    askHttp(plainUrl(ip, port, '/live'), { timeoutMs: 3000, connectTimeoutMs, headers }).then(
      () => true,
      () => false,
    );
  for (let round = 0; round < 2; round++) {
    if (!(await answers()) || (await answers(padding))) return false;
  }
  return answers();
}
