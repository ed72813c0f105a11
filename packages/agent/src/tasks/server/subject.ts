import { keepMemorySmall } from '@krillmanager/host';
import type { AgentSubject } from '../agent.ts';
import { checkAccounts } from './accounts.ts';
import { checkBlockedClients } from './blocked-clients.ts';
import { checkClock } from './clock.ts';
import { checkClosedPorts } from './closed-ports.ts';
import { checkDisks } from './disks.ts';
import { feedWatchdog } from './feed-watchdog.ts';
import { keepFirewall } from './firewall.ts';
import { checkImages } from './images.ts';
import { keepPaths } from './paths.ts';
import { installOrderedRelease } from './release.ts';
import { restartDocker } from './restart-docker.ts';
import {
  checkAddress,
  checkDocker,
  checkGluster,
  checkMemoryAndClock,
  checkSwarmLock,
} from './server-checks.ts';

export const serverSubject: AgentSubject = {
  tasks: [
    checkAddress,
    keepPaths,
    checkClock,
    checkMemoryAndClock,
    checkDocker,
    restartDocker,
    checkSwarmLock,
    checkImages,
    checkGluster,
    checkDisks,
    keepFirewall,
    checkClosedPorts,
    checkBlockedClients,
    checkAccounts,
    installOrderedRelease,
  ],
  timers: [
    // No new agent could start on a stalled disk, and this one has to keep clients away.
    ({ watchdog, state, logger }) =>
      feedWatchdog({ hangs: () => watchdog.isHung() && !state.isDiskStalled }, logger),
    () => keepMemorySmall(),
  ],
};
