import {
  type Agents,
  type Clock,
  type ClusterSettings,
  hasComponent,
  type Ip,
  onChange,
  statusOfAll,
  waitAWhile,
} from '@krillmanager/core';

/** Krill may be failing over, or its server may be too busy for one answer. */
const timeoutMs = 20_000;

/** The node on which Krill answers; null if there is none. */
export async function findKrill(
  { nodes, stopped }: Pick<ClusterSettings, 'nodes' | 'stopped'>,
  { agents, clock }: { readonly agents: Pick<Agents, 'status'>; readonly clock: Clock },
  log: (line: string) => void,
): Promise<Ip | null> {
  let krillNode: Ip | null = null;
  const logProgress = onChange(log);
  const isKnown = async (): Promise<boolean> => {
    const answers = await statusOfAll(nodes, agents);
    krillNode = nodes.find((ip) => hasComponent(answers.get(ip), 'krill')) ?? null;
    if (krillNode !== null || stopped === true) return true;
    logProgress('Looking for Krill …');
    return false;
  };
  await waitAWhile(isKnown, { clock, timeoutMs });
  return krillNode;
}
