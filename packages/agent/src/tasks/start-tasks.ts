import { loadKrillSeen } from '@krillmanager/health/witnesses/krill-seen';
import { prepareGluster } from '@krillmanager/storage/tasks/prepare-storage';
import { allSubjects } from './all-subjects.ts';
import type { Tasks } from './open-tasks.ts';
import { loadHistory } from './records/history.ts';
import { markClockUnverified } from './server/clock.ts';
import { readInstallation } from './server/release.ts';
import type { TaskPorts } from './task-ports.ts';

/** Each task runs from the next observation on. */
export async function startTasks(
  { add, isChosen, collectEvents }: Tasks,
  agentPorts: Omit<TaskPorts, 'isChosen' | 'collectEvents'>,
): Promise<void> {
  const ports = { ...agentPorts, isChosen, collectEvents };
  // These come before the agent answers: a master may call at once, and a release that is being
  // tried must not look like a good one. Their tasks report a failure.
  const startupSteps =
    ports.role === 'member'
      ? [markClockUnverified, prepareGluster, readInstallation, loadKrillSeen]
      : [readInstallation];
  for (const step of [...startupSteps, loadHistory]) await step(ports).catch(() => undefined);
  // The job of a former agent may have spent a budget.
  await collectEvents();
  if (ports.role === 'member') ports.actions.awaitPeers(true);
  for (const { tasks } of allSubjects)
    for (const task of tasks.flatMap((make) => make(ports))) add(task);
}
