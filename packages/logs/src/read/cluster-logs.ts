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
  const localNodeLog = await nodeLog(self, async () => {
    // A service that has never run here can start here later only in a cluster.
    const mayHaveLog =
      self !== null || (await localLog(machine, { ...query, follow: false }, signal));
    return mayHaveLog ? localLog(machine, query, signal) : null;
  });
  if (self === null) return [localNodeLog];
  const identity = await readIdentity(machine.local);
  const others = nodes.filter((ip) => ip !== self);
  const remoteLogs = others.map((peer) =>
    nodeLog(peer, async () => {
      if (identity === null) throw new Error('the agent of this server has no certificate yet');
      return remoteLog({ self, peer, port: clusterPort, identity }, query);
    }),
  );
  return [localNodeLog, ...(await Promise.all(remoteLogs))];
}

/** If one node fails, the logs of the others are still shown. */
const nodeLog = (ip: Ip | null, open: () => Promise<LogStream | null>): Promise<NodeLog> =>
  open().then(
    (entries) => ({ ip, entries, problem: null }),
    (error: unknown) => ({ ip, entries: null, problem: messageOf(error) }),
  );
