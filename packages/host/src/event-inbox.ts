// For processes beside the agent. The inbox and the pause file are on a tmpfs, so no call waits for a
// disk or for the agent.
import { randomUUID } from 'node:crypto';
import {
  type HostFiles,
  type NewEvent,
  newEventSchema,
  type Pause,
  parseOrNull,
  paths,
  pauseSchema,
  rootOnly,
} from '@krillmanager/core';

/** Leaves an event for the agent. Never rejects: the work matters more than its record. */
export const leaveEvent = (local: HostFiles, event: NewEvent): Promise<void> =>
  local
    .write(
      `${paths.eventInbox}/${event.atMs}-${randomUUID()}.json`,
      JSON.stringify(event),
      rootOnly,
    )
    .catch(() => undefined);

export async function takeEvents(local: HostFiles, take: (event: NewEvent) => void): Promise<void> {
  for (const name of await local.list(paths.eventInbox)) {
    // Other names are those of files that are being written.
    if (!name.endsWith('.json')) continue;
    const path = `${paths.eventInbox}/${name}`;
    const event = parseOrNull(await local.read(path), newEventSchema);
    await local.remove(path);
    if (event !== null) take(event);
  }
}

export const readPause = async (local: HostFiles): Promise<Pause | null> =>
  parseOrNull(await local.read(paths.pause), pauseSchema);
