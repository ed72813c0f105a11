import { allRoles, describeRisk, minuteMs } from '@krillmanager/core';
import { hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import { appliedSecrets, knownUsers, settingsRisks } from '@krillmanager/trial/settings-risks';
import type { TaskPorts } from '../task-ports.ts';

/** Settings that are applied already are never refused. Their risks get a note in `status`. */
export const checkSettings = ({ files }: TaskPorts): Task => ({
  name: 'settings',
  roles: allRoles,
  everyMs: minuteMs,
  isNeeded: hasSettings,
  run: async (view) => {
    const settings = settingsOf(view);
    const secrets = await appliedSecrets(settings, files);
    const users = settings.publication ? {} : await knownUsers(files);
    const risks = settingsRisks(settings, secrets, users);
    return { notes: risks.map(describeRisk) };
  },
});
