import type { FirewallScope } from '@krillmanager/host';
import { paths } from '@krillmanager/core';
import type { FirewallWish } from '@krillmanager/host';
import {
  applyClusterPorts,
  countConnections,
  diskFacts,
  hasClusterTable,
  isPair,
  judgeServer,
  planClusterPorts,
  resolveName,
  runCommand,
  syncGlusterdWrites,
} from '@krillmanager/host';
import { uploadBackups } from '../backup/off-site.ts';
import { askPeer, httpAgents } from '../http/agents-client.ts';
import { logRotation } from '../logs/log-rotation.ts';
import type { Machine } from '../machine.ts';
import { requestCounts } from '../metrics/request-counts.ts';
import { servedBelow } from '../node/read-reports.ts';
import { tcpReaches } from '../node/tcp-answers.ts';
import { installationOf } from '../release/installation.ts';
import { missingFiles } from '../trial/missing-files.ts';

/** What only tasks ask of the real server. testkit/src/world/simulated-tasks.ts has their fakes. */
export const openProbes = (machine: Machine) => ({
  agents: httpAgents(),
  askPeer,
  resolve: resolveName,
  reaches: tcpReaches,
  judgeServer,
  isPair,
  countConnections,
  diskFacts,
  missingFiles,
  installationOf,
  uploadBackups,
  syncGlusterdWrites,
  rotateLogs: logRotation(machine),
  requests: requestCounts(machine.clock),
  firewall: {
    apply: async (scope: FirewallScope, wish: FirewallWish) =>
      applyClusterPorts(await planClusterPorts(scope, wish)),
    isLoaded: hasClusterTable,
  },
  /** Lines as in /etc/passwd, also from a directory service. Exit code 2: there is no such account. */
  accountsOf: async (ids: readonly string[]): Promise<string> =>
    (await runCommand(['getent', 'passwd', ...ids], { accept: [2] })).stdout,
  served: servedBelow(paths.publish),
});

export type Probes = ReturnType<typeof openProbes>;
