import { allRoles, paths } from '@krillmanager/core';
import { failsAs, type Task, type Writes } from '@krillmanager/tasks';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';
import { checkFacts } from './server-checks.ts';

/** Reports disks that are nearly full, before services fail because of them. */
export function checkDisks({
  containers,
  state,
  server,
}: TaskPorts & Writes<AgentState, 'disks'>): Task {
  let dockerRoot: string | undefined;
  return {
    name: 'disks',
    roles: allRoles,
    everyMs: 30_000,
    run: async (view) => {
      dockerRoot ??= (await containers.info().catch(() => null))?.rootDir;
      const ownDirectories = [paths.state, paths.publish, paths.brick, paths.accessLogs];
      const disks = await server.diskFacts(
        dockerRoot === undefined ? ownDirectories : [...ownDirectories, dockerRoot],
      );
      state.disks = disks;
      return checkFacts(view, { disks });
    },
    explain: (failure) => {
      state.disks = [];
      return failsAs(
        'look-fails',
        'its free disk space is not known: ',
        'see "df" and "dmesg" there',
      )(failure);
    },
  };
}
