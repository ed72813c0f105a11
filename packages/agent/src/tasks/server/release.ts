import {
  isUnderWay,
  loadRecord,
  onVolume,
  type ReleaseChange,
  readableToAll,
  readRecord,
  releaseChangeSchema,
  releaseOrderSchema,
  rootOnly,
} from '@krillmanager/core';
import { changeFile, changeUnit, changeUnitFile, changeUnitText } from '@krillmanager/host';
import { failsAs, selfOf, type Task, type Writes } from '@krillmanager/tasks';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

type InstallationPorts = TaskPorts & Writes<AgentState, 'installation'>;

/** @returns the last change of the release on this server */
export async function readInstallation(ports: InstallationPorts): Promise<ReleaseChange | null> {
  const change = await loadRecord(ports.local, changeFile, releaseChangeSchema);
  // Each time, because `install` removes older releases only after it has started this agent.
  const installation = await ports.server.installationOf(ports.release());
  ports.state.installation = { ...installation, ...(change && { change }) };
  return change;
}

/**
 * Follows the order on the volume to install another release. The installation replaces this agent,
 * so it runs in a unit of its own. The unit runs the current release, which is known to work here.
 */
export function installOrderedRelease(ports: InstallationPorts): Task {
  const { local, files, units, release } = ports;
  const begin = async (change: ReleaseChange): Promise<void> => {
    await local.write(changeFile, JSON.stringify(change), rootOnly);
    await local.write(changeUnitFile, changeUnitText(change), readableToAll);
    await units.enable(changeUnit);
  };

  return {
    name: 'release',
    everyMs: 1000,
    run: async (view) => {
      const change = await readInstallation(ports);
      if (change !== null && isUnderWay(change)) {
        // Its unit may have been removed, or this agent died before it started the unit.
        if (!(await units.isActive(changeUnit))) await begin(change);
        return {};
      }
      const self = view.volume && selfOf(view);
      const order =
        self && (await readRecord(files, onVolume.releaseOrder(self), releaseOrderSchema));
      if (order && order.id !== change?.id && order.from === release() && order.to !== release())
        await begin({ ...order, state: 'trying' });
      if (change?.state !== 'returned') return {};
      return { notes: [`release ${change.to} was not kept on this server: ${change.problem}`] };
    },
    explain: failsAs(
      'release-change-fails',
      'the change of the release: ',
      'remove the cause: the agent tries again by itself',
    ),
  };
}
