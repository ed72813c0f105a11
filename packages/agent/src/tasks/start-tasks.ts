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
  // These steps run before the agent answers requests: a master may call at once, and a release on trial must not look
  // like a confirmed one. Errors are ignored here; the task of the same subject reports a failure.
  const startupSteps =
    ports.role === 'member'
      ? [markClockUnverified, prepareGluster, readInstallation, loadKrillSeen]
      : [readInstallation];
  for (const step of [...startupSteps, loadHistory]) await step(ports).catch(() => undefined);
  // A child process of the previous agent may have run automatic actions, which count against their rate limits.
  await collectEvents();
  if (ports.role === 'member') ports.actions.awaitPeers(true);
  for (const { tasks } of allSubjects)
    for (const task of tasks.flatMap((make) => make(ports))) add(task);
}
