import { allRoles, describeRisk, minuteMs } from '@krillmanager/core';
import { appliedSecrets, settingsRisks } from '@krillmanager/node/trial/settings-risks';
import { hasSettings, settingsOf } from '../reconcile/view.ts';
import type { Task } from './task.ts';
import type { TaskPorts } from './task-ports.ts';

/** Settings that are applied already are never refused. Their risks get a note in `status`. */
export const checkSettings = ({ files }: Pick<TaskPorts, 'files'>): Task => ({
  name: 'settings',
  roles: allRoles,
  everyMs: minuteMs,
  deadlineMs: 5 * minuteMs,
  isNeeded: hasSettings,
  run: async (view) => {
    const settings = settingsOf(view);
    const risks = settingsRisks(settings, await appliedSecrets(settings, files));
    return { notes: risks.map(describeRisk) };
  },
});
