import { renewHintsEveryMs } from '@krillmanager/health/heartbeats/volume-changes';
import { every } from '@krillmanager/tasks';
import { watchHeldUpdate } from '../../reconcile/watch-reports.ts';
import type { AgentSubject } from '../agent.ts';
import { resolveOrigins } from './origins.ts';
import { fetchPeerCertificate } from './peer-certificate.ts';
import { checkRsyncConnections, checkRsyncModules, checkRsyncTree } from './rsync.ts';
import { checkServingPorts } from './serving-ports.ts';
import { limitUnsentData } from './unsent-data.ts';

export const servingSubject: AgentSubject = {
  tasks: [
    checkServingPorts,
    limitUnsentData,
    checkRsyncTree,
    checkRsyncConnections,
    checkRsyncModules,
    resolveOrigins,
    fetchPeerCertificate,
  ],
  timers: [
    ({ wakeUp }) => watchHeldUpdate(() => wakeUp.request()),
    ({ services }) => services.startTimer(),
    ({ freshness }) => freshness.startTimer(),
    ({ volumeCache }) => every(renewHintsEveryMs, volumeCache.renewHints),
  ],
};
