import { setTimeout as sleep } from 'node:timers/promises';
import { agentPort } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { clusterHeader } from '@krillmanager/peers/plain-port';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from '../../harness/cluster.ts';
import type { History } from '../history.ts';

/** A shut-out lasts for 20 s at least, and a majority of the nodes knows of it. */
const everyMs = 3000;

interface Told {
  readonly shutOut?: { readonly kind: string; readonly nodes: readonly string[] };
}

/**
 * Asks one agent after the other what the cluster has shut out, and records each shut-out and relapse once.
 * @returns a function that ends it
 */
export function watchShutOuts(
  cluster: Cluster,
  { hosts, id }: { readonly hosts: readonly LabHost[]; readonly id: string },
  history: History,
): () => Promise<void> {
  const over = new AbortController();
  /** The hosts that have reported the present shut-out. Another one may not know of it yet. */
  const witnesses = new Set<LabHost>();
  let lastAnswer = '';
  const ask = async (host: LabHost): Promise<void> => {
    const { body } = await askHttp(`http://${cluster.ip(host)}:${agentPort}/status`, {
      headers: { [clusterHeader]: id },
      timeoutMs: 10_000,
    });
    const { shutOut }: Told = JSON.parse(body.toString());
    if (shutOut === undefined && witnesses.has(host)) witnesses.clear();
    if (shutOut === undefined || over.signal.aborted) return;
    const isKnown = witnesses.size > 0 && lastAnswer === JSON.stringify(shutOut);
    witnesses.add(host);
    if (isKnown) return;
    lastAnswer = JSON.stringify(shutOut);
    const hosts = shutOut.nodes.map((ip) => cluster.hostOf(ip));
    history.record({ kind: 'shut-out', part: shutOut.kind, hosts });
  };
  const running = (async () => {
    const rest = () => sleep(everyMs, true, { signal: over.signal }).catch(() => false);
    // An agent is often away in a drill, and must not delay the question to the next one.
    for (let turn = 0; await rest(); turn += 1)
      ask(hosts[turn % hosts.length] as LabHost).catch(() => undefined);
  })();
  return () => {
    over.abort();
    return running;
  };
}
