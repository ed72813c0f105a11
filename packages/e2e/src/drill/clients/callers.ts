import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { agentPort, messageOf } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import type { LabHost } from '@krillmanager/testkit/lab';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import type { Cluster } from '../../harness/cluster.ts';
import type { History } from '../history.ts';

/** Longer than a request waits for Krill. */
const timeoutMs = 130_000;

/**
 * For each node, a publisher and a client of the API call Krill while that node is ready. They repeat
 * nothing. Krill refuses each of their changes the second time, so a repetition shows as an error.
 * @returns a function that ends the calls after the open ones
 */
export async function startCallers(
  cluster: Cluster,
  hosts: readonly LabHost[],
  history: Pick<History, 'record'>,
  // Krill gets as many calls from any number of nodes.
  pauseMs = 1000 * hosts.length,
): Promise<() => Promise<unknown>> {
  const headers = { host: 'krill.lab', authorization: `Bearer ${await cluster.adminToken()}` };
  const tls = { ca: readFileSync(cluster.authority), servername: 'krill.lab', headers };
  const through = (host: LabHost) => ({
    ...tls,
    host: cluster.ip(host),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const addPublisher = (host: LabHost) => OutsidePublisher.add(through(host), randomUUID());
  const addAndRemove = async (host: LabHost): Promise<void> => {
    const { handle } = await addPublisher(host);
    const url = `https://${cluster.ip(host)}/api/v1/pubd/publishers/${handle}`;
    const { status, body } = await askHttp(url, { ...tls, method: 'DELETE', timeoutMs });
    if (status !== 200) throw new Error(`Krill answers ${status} to DELETE: ${body}`);
  };

  // Without the cluster's id, /ready does not say that a node steps aside.
  const { id } = (await cluster.status('h1')).cluster;
  const asKnownCaller = { timeoutMs: 2000, headers: { 'krillmanager-cluster': id } };
  const askReady = (host: LabHost) =>
    askHttp(`http://${cluster.ip(host)}:${agentPort}/ready`, asKnownCaller).catch(() => null);
  const isAside = async (host: LabHost): Promise<boolean> => {
    const answer = await askReady(host);
    return answer?.status === 503 && answer.body.includes('"aside":true');
  };

  let isStopped = false;
  const keepCalling = async (host: LabHost, call: () => Promise<void>): Promise<void> => {
    while (!isStopped) {
      await sleep(2 * pauseMs * Math.random());
      if ((await askReady(host))?.status !== 200) continue;
      const beganMs = Date.now();
      const error = await call().catch(messageOf);
      const failure = error !== undefined && { error, isAside: await isAside(host) };
      history.record({ kind: 'called', host, beganMs, ...failure });
    }
  };
  const clients = await Promise.all(
    hosts.map(async (host) => ({ host, publisher: await addPublisher(host) })),
  );
  const loops = clients.flatMap(({ host, publisher }) => [
    keepCalling(host, () =>
      publisher.through(through(host)).publish({ '0/a.crl': randomBytes(500) }),
    ),
    keepCalling(host, () => addAndRemove(host)),
  ]);
  return () => {
    isStopped = true;
    return Promise.all(loops);
  };
}
