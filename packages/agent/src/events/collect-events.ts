import {
  type Clock,
  type HostFiles,
  messageOf,
  oneAtATime,
  paths,
  rootOnly,
  type SupervisorAction,
} from '@krillmanager/core';
import { takeEvents } from '@krillmanager/host';
import type { Automation } from './automation.ts';

/** The number of the last action read from Krill's supervisor. Both files are on a tmpfs, so a boot resets both. */
const cursorFile = `${paths.run}/supervisor-actions-read`;

interface CollectorPorts {
  readonly local: HostFiles;
  readonly clock: Pick<Clock, 'now'>;
  readonly actions: Pick<Automation, 'add'>;
  readonly krill: { readonly readSupervisorActions: () => Promise<readonly SupervisorAction[]> };
  readonly warn: (line: string) => void;
}

/** @returns a function that takes each event of this node's other processes once. It never rejects */
export function eventCollector(ports: CollectorPorts): () => Promise<void> {
  const { local, clock, actions, warn } = ports;
  const enqueue = oneAtATime();
  const collect = async (): Promise<void> => {
    await takeEvents(local, actions.add);
    const supervisorActions = await ports.krill.readSupervisorActions();
    const lastNumber = supervisorActions.at(-1)?.number;
    if (lastNumber === undefined) return;
    const cursor = Number(await local.read(cursorFile));
    if (lastNumber === cursor) return;
    await local.write(cursorFile, String(lastNumber), rootOnly);
    // Lower numbers mean that the supervisor's file was reset.
    for (const { atMs, code, text } of supervisorActions.filter(
      ({ number }) => number > cursor || lastNumber < cursor,
    ))
      actions.add({ atMs: Math.min(atMs, clock.now()), kind: 'action', code, text });
  };
  return () =>
    enqueue(collect).catch((error: unknown) =>
      warn(`events are not collected: ${messageOf(error)}`),
    );
}
