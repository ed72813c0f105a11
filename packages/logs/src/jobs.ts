import { type Agents, type HostFiles, hourMs } from '@krillmanager/core';
import { allAddressesOf, localStore, locateRemote, type RemoteLocation } from '@krillmanager/host';
import type { Job, JobContext } from '@krillmanager/tasks';

/** Copies what is new in the logs to `log.remote`, and tells where that is. */
export const uploadLogsJob: Job<
  undefined,
  RemoteLocation | undefined,
  JobContext<{ readonly local: HostFiles; readonly agents: Agents }>
> = {
  name: 'upload-logs',
  // Long enough for the backlog after an outage of the remote.
  timeoutMs: 12 * hourMs,
  isBackground: true,
  run: async (_, { machine }) => {
    const { settings } = await localStore(machine.local).load();
    const remote = settings?.log.remote;
    if (settings === null || remote === undefined) return undefined;
    const { uploadLogs } = await import('./upload/upload-logs.ts');
    await uploadLogs({ ...settings.log, remote, proxy: settings.proxy });
    return locateRemote(remote, await allAddressesOf(settings.nodes, machine.agents));
  },
};
