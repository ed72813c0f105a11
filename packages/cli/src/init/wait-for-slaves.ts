import {
  agentPort,
  exitCodes,
  filterNodes,
  type Ip,
  isPeer,
  onChange,
  type Ports,
  UserError,
  until,
} from '@krillmanager/core';
import { type Desired, inOtherClusterHint } from '@krillmanager/plan';

type Probe = (ip: Ip) => Promise<boolean>;

/** Fails at once if a wait for these silent agents would be in vain. */
async function requireJoinable(
  silent: readonly Ip[],
  reaches: Probe,
  isInOtherCluster: Probe,
): Promise<void> {
  const unreachable = await filterNodes(silent, async (ip) => !(await reaches(ip)));
  if (unreachable.length > 0) {
    const what = `${unreachable.join(', ')} cannot be reached: port ${agentPort} does not answer`;
    throw new UserError(what, {
      hint: 'see whether the address is right, the server is up, "open-cluster-ports" was run there, and no other firewall closes that port',
    });
  }
  const foreignNodes = await filterNodes(silent, isInOtherCluster);
  if (foreignNodes.length === 0) return;
  throw new UserError(`in another cluster: ${foreignNodes.join(', ')}`, {
    hint: inOtherClusterHint,
  });
}

/** With a wrong MTU, connections open and then hang. A later step would only time out. */
function refuseLossy(self: Ip, lossy: readonly Ip[]): void {
  if (lossy.length === 0) return;
  throw new UserError(
    `${self} and ${lossy.join(', ')} lose full-size packets between them, although small ones pass`,
    { hint: 'compare the MTU of these servers ("ip link") with that of the network between them' },
  );
}

export interface SlaveWaitPorts {
  readonly log: (line: string) => void;
  /** Called once before the wait starts. @throws if the wait would be useless */
  readonly before: () => Promise<void>;
  /** @throws if the command could not add these servers once they answer */
  readonly requireSecrets: (newServers: readonly Ip[]) => void;
  readonly reaches: (ip: Ip, port: number) => Promise<boolean>;
  /** Whether the agent there belongs to another cluster. */
  readonly isForeign: Probe;
  readonly losesLargePackets: Probe;
}

/** Waits until the agents of new slaves answer. It does not wait for members that are down. */
export async function waitForSlaves(
  { self, nodes, slaveTimeoutSeconds }: Pick<Desired, 'self' | 'nodes' | 'slaveTimeoutSeconds'>,
  { agents, clock, pool }: Pick<Ports, 'agents' | 'clock' | 'pool'>,
  { log, before, requireSecrets, reaches, isForeign, losesLargePackets }: SlaveWaitPorts,
): Promise<void> {
  // Only glusterd knows which nodes are new. If it does not answer, preflight reports this together
  // with all other findings.
  const peers = await pool.peers().catch(() => null);
  if (peers === null) return;
  const newNodes = nodes.filter((ip) => ip !== self && !peers.some((peer) => isPeer(peer, ip)));
  const logProgress = onChange(log);
  let lossy: readonly Ip[] = [];
  const findSilent = async (): Promise<readonly Ip[]> => {
    lossy = await filterNodes(newNodes, losesLargePackets);
    refuseLossy(self, lossy);
    return filterNodes(newNodes, async (ip) => (await agents.plainFacts(ip)) === null);
  };
  const initiallySilent = await findSilent();
  if (initiallySilent.length === 0) return;
  await before();
  await requireJoinable(initiallySilent, (ip) => reaches(ip, agentPort), isForeign);
  requireSecrets(newNodes);
  let missing: readonly Ip[] = [];
  await until(
    async () => {
      missing = await findSilent();
      if (missing.length > 0) {
        logProgress(`Waiting for ${missing.join(', ')}: run "krillmanager --slave=1 init" there`);
      }
      return missing.length === 0;
    },
    { clock, timeoutMs: slaveTimeoutSeconds * 1000, everyMs: 1000, what: 'all slaves to be ready' },
  ).catch((error: unknown) => {
    refuseLossy(self, lossy);
    throw new UserError(`no agent answers on ${missing.join(', ')}`, {
      hint: `run "krillmanager --slave=1 init" there and check that port 9655 is open to this server. ${inOtherClusterHint}`,
      cause: error,
      exitCode: exitCodes.notConverged,
    });
  });
}
