import { expect } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { startCallers } from '../drill/clients/callers.ts';
import type { Happening } from '../drill/history.ts';
import type { Cluster } from '../harness/cluster.ts';

export const nodes: readonly LabHost[] = ['h1', 'h2', 'h3'];
export const outside: LabHost = 'h4';

export function watchWriters(cluster: Cluster) {
  const { lab } = cluster;
  const run = (line: string) => lab.sh('h1', line, { timeoutMs: 15 * minuteMs });
  const { krillHost } = cluster;
  const pidsOf = (names: string) =>
    Promise.all(nodes.map((node) => lab.sh(node, `pgrep -x '${names}' || true`)));
  const awaitEvent = (text: string) =>
    eventually(
      () => run('krillmanager events'),
      (events) => events.includes(text),
      2 * minuteMs,
    );

  /** Publishers and clients of the API call through all nodes meanwhile. */
  async function withoutFailedCalls<T>(work: () => Promise<T>): Promise<T> {
    const calls: Happening[] = [];
    const stop = await startCallers(cluster, nodes, { record: (call) => calls.push(call) });
    const result = await work().finally(stop);
    expect(calls).not.toEqual([]);
    expect(calls.filter((call) => 'error' in call)).toEqual([]);
    return result;
  }

  return { run, krillHost, pidsOf, awaitEvent, withoutFailedCalls };
}
