import { type Actions, type Containers, type Ip, messageOf } from '@krillmanager/core';
import { monotonicMs, runCommand } from '@krillmanager/host';
import type { PeerTable } from '../peer-table.ts';
import { withoutOverlap } from '../without-overlap.ts';
import { recentReports } from './exchange-reports.ts';

export interface HandOverPorts {
  readonly containers: Pick<Containers, 'singletons'>;
  readonly actions: Actions;
  readonly peerTable: PeerTable;
  readonly warn: (line: string) => void;
}

/**
 * The Swarm cannot stop a Krill on a node that its leader does not reach. It starts a second one,
 * which waits for the locks. Only then does this node stop its Krill, so one of them always runs.
 */
export function krillHandOver(ports: HandOverPorts, self: Ip, unfitNodes: () => readonly Ip[]) {
  const { containers, actions, peerTable, warn } = ports;
  let hasKrill = false;
  const check = withoutOverlap(async () => {
    const unfit = unfitNodes();
    const singletons = unfit.length === 0 ? [] : await containers.singletons().catch(() => []);
    const krill = singletons.find(({ name, running }) => name === 'krill' && running);
    hasKrill = krill !== undefined;
    const successor = [...recentReports(peerTable, monotonicMs())].find(
      ([ip, report]) => report.hasKrill && !unfit.includes(ip),
    );
    if (krill === undefined || successor === undefined || !unfit.includes(self)) return;
    actions.record('krill-stop', `stopping Krill here, so that it fails over to ${successor[0]}`);
    await runCommand(['docker', 'stop', krill.id], { timeoutMs: 60_000 }).catch((error) =>
      warn(`Krill was not stopped: ${messageOf(error)}`),
    );
  });
  return { check, hasKrill: () => hasKrill };
}
