import { accessOf, paths } from '@krillmanager/core';
import { migrateConnections } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import type { Logger } from 'pino';

/** The directories and the kernel setting that the containers need. */
export async function prepareHost(machine: Machine, logger: Logger): Promise<void> {
  const { local } = machine;
  await local.directory(paths.supervisor, accessOf(paths.supervisor));
  await local.directory(paths.heartbeats, accessOf(paths.heartbeats));
  // The agent also has to run on a disk that has become read-only.
  await local
    .directory(paths.messages, accessOf(paths.messages))
    .catch((error: unknown) => logger.warn(String(error)));
  const migrates = await migrateConnections().catch((error: unknown) => String(error));
  if (migrates !== true)
    logger.warn({ migrates }, 'a replaced NGINX or rsyncd may reset connections');
}
