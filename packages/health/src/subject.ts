import { agentReports, paths } from '@krillmanager/core';
import type { Subject } from '@krillmanager/tasks';
import { checkPeers } from './check-peers.ts';
import { barrierPeers, keepPeerList } from './heartbeats/barrier-peers.ts';
import { reportedNames } from './peer-table.ts';
import type { HealthTaskPorts } from './task-ports.ts';
import { recordKrillSeen } from './witnesses/krill-seen.ts';
import { askWitnesses } from './witnesses/witnesses.ts';

/** The heartbeats and the health timers need the cluster's port. So `watch-peers.ts` starts them once it is open. */
export const healthSubject = {
  tasks: [recordKrillSeen, askWitnesses, checkPeers],
  timers: [
    ({ link, state, warn }) =>
      keepPeerList(
        `${paths.heartbeats}/${agentReports.barrierPeers}`,
        () => barrierPeers(link.seen(), reportedNames(state.peerTable, 'barrierName')),
        warn,
      ),
  ],
} satisfies Subject<HealthTaskPorts, Pick<HealthTaskPorts, 'link' | 'state' | 'warn'>>;
