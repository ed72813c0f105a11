import { fault, killedWithSupervisor, minuteMs } from '@krillmanager/core';
import { phaseFile } from '@krillmanager/health/failover/krill-calls';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/**
 * Records an exit of Krill that its supervisor could not record, because it was killed, too. The sign is that the
 * supervisor's phase file is left although no Krill container runs.
 */
export const recordKrillExit = ({ actions, containers, local, krill }: TaskPorts): Task => ({
  name: 'krill-exit',
  everyMs: minuteMs / 2,
  isNeeded: (view) => view.containers !== null,
  run: async () => {
    if ((await krill.readPhase()) === undefined) return;
    const singletons = await containers.singletons();
    if (singletons.some(({ name, running }) => name === 'krill' && running)) return;
    // Krill may have exited in an orderly way meanwhile.
    if ((await krill.readPhase()) === undefined) return;
    await local.remove(phaseFile);
    actions.record('krill-exit', killedWithSupervisor);
  },
});

/** `init` has checked `krill.files`. But without this, a later loss would show only at a failover. */
export const checkKrillFiles = ({ server: { missingFiles } }: TaskPorts): Task => ({
  name: 'krill-files',
  everyMs: minuteMs,
  run: async ({ localState: { settings } }) => {
    const missingPaths = await missingFiles(settings?.krill.files ?? []);
    if (missingPaths.length === 0) return {};
    const what = `Krill cannot fail over to this node: it lacks ${missingPaths.join(', ')} of krill.files`;
    return { faults: [fault('krill-files-missing', what, 'put it there, as on the other nodes')] };
  },
});
