import { clusterPort, type Ip, messageOf, ownAddress } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readIdentity } from '@krillmanager/peers/cluster-port/identity';
import type { LogQuery, LogStream } from '../log-entry.ts';
import { type LogPorts, localLog } from './local-log.ts';
import { remoteLog } from './remote-log.ts';

export interface NodeLog {
  /** Null: this server, which is in no cluster. */
  readonly ip: Ip | null;
  /** Null if the service has not run there. */
  readonly entries: LogStream | null;
  readonly problem: string | null;
}

/**
 * The logs of a service on all nodes of the cluster. This node's log is read directly, even without
 * an agent. The others come over the cluster port, with the certificate of this node's agent.
 */
export async function clusterLogs(
  machine: LogPorts & AskingMachine,
  query: LogQuery,
  signal: AbortSignal,
): Promise<readonly NodeLog[]> {
  const { settings } = await localStore(machine.local).load();
  const nodes = settings?.nodes ?? [];
  const self = ownAddress(nodes, machine.addresses());
  const localNodeLog = await ownLog(machine, self, query, signal);
  if (self === null) return [localNodeLog];
  const identity = await readIdentity(machine.local);
  const others = nodes.filter((ip) => ip !== self);
  const remoteLogs = others.map(async (peer): Promise<NodeLog> => {
    const missingLog = { ip: peer, entries: null };
    if (identity === null) {
      return { ...missingLog, problem: 'the agent of this server has no certificate yet' };
    }
    try {
      const entries = await remoteLog({ self, peer, port: clusterPort, identity }, query);
      return { ip: peer, entries, problem: null };
    } catch (error) {
      return { ...missingLog, problem: messageOf(error) };
    }
  });
  return [localNodeLog, ...(await Promise.all(remoteLogs))];
}

/** If a daemon is down here, the logs of the other nodes are still shown. */
async function ownLog(
  machine: LogPorts,
  ip: Ip | null,
  query: LogQuery,
  signal: AbortSignal,
): Promise<NodeLog> {
  try {
    // A service that has never run here can start here later only in a cluster.
    const mayHaveLog =
      ip !== null || (await localLog(machine, { ...query, follow: false }, signal));
    return {
      ip,
      entries: mayHaveLog ? await localLog(machine, query, signal) : null,
      problem: null,
    };
  } catch (error) {
    return { ip, entries: null, problem: messageOf(error) };
  }
}
