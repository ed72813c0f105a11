import type { AgentSubject } from '../agent.ts';
import { checkAccounts } from './accounts.ts';
import { checkBlockedClients } from './blocked-clients.ts';
import { checkClock } from './clock.ts';
import { checkClosedPorts } from './closed-ports.ts';
import { checkDisks } from './disks.ts';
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
};
