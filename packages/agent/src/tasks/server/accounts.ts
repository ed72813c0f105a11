import { hourMs, krillsyncUid, krillUid, membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

const users = { [krillUid]: 'Krill', [krillsyncUid]: 'krillsync' } as Record<string, string>;

/** The kernel knows numbers only: an account with Krill's user id can do all that Krill can. */
export const checkAccounts = ({ accountsOf }: Pick<TaskPorts, 'accountsOf'>): Task => ({
  name: 'accounts',
  roles: membersOnly,
  everyMs: hourMs,
  timeoutMs: 5 * minuteMs,
  run: async () => {
    const lines = (await accountsOf(Object.keys(users))).split('\n').filter((line) => line !== '');
    const notes = lines.map((line) => {
      const [name, , id = ''] = line.split(':');
      return `the account ${name} has the user id ${id} of ${users[id]}, and all its rights: give it another id`;
    });
    return { notes };
  },
});
