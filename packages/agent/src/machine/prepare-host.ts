import { krillUid, openDirectory, paths } from '@krillmanager/core';
import { migrateConnections } from '@krillmanager/host';
import type { Logger } from 'pino';
import type { Machine } from './machine.ts';

/** The directories and the kernel setting that the containers need. */
export async function prepareHost(machine: Machine, log: Logger): Promise<void> {
  const { local } = machine;
  await local.directory(paths.supervisor, { mode: 0o755, uid: krillUid, gid: krillUid });
  await local.directory(paths.heartbeats, openDirectory);
  // The agent also has to run on a disk that has become read-only.
  await local
    .directory(paths.messages, { mode: 0o700, uid: krillUid, gid: krillUid })
    .catch((error: unknown) => log.warn(String(error)));
  const migrates = await migrateConnections().catch((error: unknown) => String(error));
  if (migrates !== true) log.warn({ migrates }, 'a replaced NGINX or rsyncd may reset connections');
}
