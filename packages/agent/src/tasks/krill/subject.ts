import { messageOf } from '@krillmanager/core';
import type { Writes } from '@krillmanager/tasks';
import { trialPath, trialRoute } from '@krillmanager/trial/trial-route';
import { krillImagePath, krillImageRoute } from '@krillmanager/trial/try-image';
import { watchKrillKill, watchKrillRefusal } from '../../reconcile/watch-reports.ts';
import type { Agent, AgentSubject } from '../agent.ts';
import type { AgentState } from '../state.ts';
import { checkKrillService } from './docker.ts';
import { checkKrillFiles, recordKrillExit } from './krill-container.ts';
import { checkKrillMemory } from './krill-memory.ts';
import { checkKrillPort } from './krill-port.ts';
import { checkKrillReport } from './krill-report.ts';
import { watchPublishers } from './publishers.ts';

/** Kills a hung GlusterFS client after it made the supervisor kill Krill. Skipped if this node sees no majority. */
function watchSilentVolume({ mount, actions, link, wakeUp, warn }: Agent) {
  const stopSilentClient = async (): Promise<void> => {
    if (!link.majority() || !(await mount.endSilent())) return;
    actions.record(
      'volume-client-kill',
      'the volume did not answer, and Krill was killed: the volume is mounted again',
    );
  };
  return watchKrillKill(() => {
    stopSilentClient()
      .catch((error: unknown) =>
        warn(`could not stop the client of a volume that does not answer: ${messageOf(error)}`),
      )
      .finally(() => wakeUp.request());
  });
}

/** A task finds its symptom among the faults of the last status. */
const watchRefusal = ({ status, wakeUp }: Agent) =>
  watchKrillRefusal(
    () =>
      void status().then(
        () => wakeUp.request(),
        () => undefined,
      ),
  );

export const krillSubject: AgentSubject = {
  tasks: [
    checkKrillService,
    checkKrillPort,
    checkKrillFiles,
    checkKrillMemory,
    recordKrillExit,
    checkKrillReport,
    watchPublishers,
  ],
  routes: (agent: Agent & Writes<AgentState, 'failedImageTrials'>) => ({
    [trialPath]: trialRoute(agent, agent.installedRelease),
    [krillImagePath]: krillImageRoute(
      () => agent.tryImage('krill'),
      () => {
        agent.state.failedImageTrials += 1;
        agent.wakeUp.request();
      },
    ),
  }),
  timers: [watchSilentVolume, watchRefusal],
};
