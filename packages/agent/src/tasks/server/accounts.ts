import { hourMs, paths, systemAccounts } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** Permissions go by user id: an account with Krill's user id can do all that Krill can. */
export const checkAccounts = ({ server: { accountsOf } }: TaskPorts): Task => ({
  name: 'accounts',
  everyMs: hourMs,
  run: async () => {
    const lines = (await accountsOf(systemAccounts.map(({ id }) => String(id)))).split('\n');
    const notes = systemAccounts.flatMap(({ name, id, service }) => {
      const [holder] =
        lines.map((line) => line.split(':')).find(([, , uid]) => uid === `${id}`) ?? [];
      if (holder === name) return [];
      return holder === undefined
        ? `the user id ${id} of ${service} has no account, so a hardening tool may take its files for orphans: run "${paths.release}/install"`
        : `the account ${holder} has the user id ${id} of ${service}, and all its rights: give it another id`;
    });
    return { notes };
  },
});
