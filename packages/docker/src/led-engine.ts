import { isIp, messageOf, parseIp, type SwarmMembership } from '@krillmanager/core';
import { type Engine, statusOf, until } from './engine.ts';
import { electionTimeoutMs } from './policy.ts';

export type LedEngine = Pick<Engine, 'ask' | 'find'>;

/**
 * Sends requests that only the Swarm's leader can answer. The managers elect a new leader after a
 * server is cut off or comes back. An election may take some ten seconds and several attempts. This
 * waits for it and repeats the request once.
 */
export function ledEngine(engine: Engine, timeoutMs = electionTimeoutMs): LedEngine {
  /** Waiting does not help if this node is no manager. */
  const hasLeader = async (): Promise<boolean> => {
    const { manager, problem } = await askMembership(engine);
    return !manager || problem === null;
  };
  const withLeader = async <T>(attempt: () => Promise<T>): Promise<T> => {
    try {
      return await attempt();
    } catch (error) {
      const isServerError = (statusOf(error) ?? 0) >= 500;
      // A request from during an election times out after 20 s, even if there is a leader by then.
      const hasTimedOut = messageOf(error).includes('code = DeadlineExceeded');
      const isElection = isServerError && (hasTimedOut || !(await hasLeader()));
      if (!isElection || !(await until(timeoutMs, hasLeader))) throw error;
      return await attempt();
    }
  };
  return {
    ask: (what, request) => withLeader(() => engine.ask(what, request)),
    find: (what, request) => withLeader(() => engine.find(what, request)),
  };
}

export async function askMembership(engine: Engine, timeoutMs?: number) {
  const { Swarm } = await engine.ask<{ Swarm: SwarmInfo }>(
    'asking Docker for its Swarm',
    (docker) => docker.info(),
    timeoutMs,
  );
  return membership(Swarm);
}

/** The part of GET /info about the Swarm. A string is empty if there is no value. */
interface SwarmInfo {
  readonly LocalNodeState: SwarmMembership['state'] | '';
  readonly NodeID: string;
  readonly NodeAddr: string;
  readonly ControlAvailable: boolean;
  readonly Error: string;
  /** Only on managers. Its ID is empty while there is no leader. */
  readonly Cluster?: { readonly ID: string } | null;
}

/**
 * dockerd restarts its Swarm node after a failure, but then reports the state "error" until its own
 * next start. It clears only the message, which a manager also uses to say that it has no leader.
 */
const hasRecovered = (info: SwarmInfo): boolean =>
  info.LocalNodeState === 'error' &&
  info.NodeID !== '' &&
  (info.Error === '' || info.ControlAvailable);

/** Without `leader`, which takes a second request. */
export const membership = (info: SwarmInfo): Omit<SwarmMembership, 'leader'> => ({
  state: hasRecovered(info) ? 'active' : info.LocalNodeState || 'inactive',
  nodeId: info.NodeID || null,
  clusterId: info.Cluster?.ID || null,
  manager: info.ControlAvailable,
  address: isIp(info.NodeAddr) ? parseIp(info.NodeAddr) : null,
  problem: info.Error || null,
});
