import { join } from 'node:path';
import {
  type Clock,
  type HostFiles,
  mebibyte,
  messageOf,
  oneAtATime,
  parseSupervisorActions,
  paths,
  rootOnly,
  type SupervisorAction,
  supervisorReports,
} from '@krillmanager/core';
import { readReport, takeEvents } from '@krillmanager/host';
import type { Automation } from './automation.ts';

/** In memory, as the supervisor's file is. So both begin anew at a boot. */
const cursorFile = `${paths.run}/supervisor-actions-read`;

/** Krill's container can write anything there. It must not spend the agent's budgets. */
const supervisorCodes =
  /^(krill-(fence|kill|exit|freeze|repair)|object-remove|session-reset|reissue|republish|child-repair)$/;

export async function readSupervisorActions(
  directory: string = paths.supervisor,
): Promise<readonly SupervisorAction[]> {
  const report = await readReport(join(directory, supervisorReports.actions), mebibyte / 4);
  return (parseSupervisorActions(report)?.actions ?? []).filter(({ code }) =>
    supervisorCodes.test(code),
  );
}

interface CollectorPorts {
  readonly local: HostFiles;
  readonly clock: Pick<Clock, 'now'>;
  readonly actions: Pick<Automation, 'add'>;
  readonly readSupervisorActions: () => Promise<readonly SupervisorAction[]>;
  readonly warn: (line: string) => void;
}

/** @returns a function that takes each event of this node's other processes once. It never rejects */
export function eventCollector(ports: CollectorPorts): () => Promise<void> {
  const { local, clock, actions, warn } = ports;
  const enqueue = oneAtATime();
  const collect = async (): Promise<void> => {
    await takeEvents(local, actions.add);
    const supervisorActions = await ports.readSupervisorActions();
    const lastNumber = supervisorActions.at(-1)?.number;
    if (lastNumber === undefined) return;
    const cursor = Number(await local.read(cursorFile));
    if (lastNumber === cursor) return;
    await local.write(cursorFile, String(lastNumber), rootOnly);
    // Lower numbers mean that the file has begun anew.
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
