import { describeHeldUpdate, type HeldUpdate } from '@krillmanager/core';
import type { AuditTaskPorts } from './ports.ts';

/** krillsync knows nothing of events. @returns a function that derives them from each state of its hold */
export function holdEvents({
  actions,
  served,
  clock,
}: Pick<AuditTaskPorts, 'actions' | 'served' | 'clock'>) {
  const startedAtMs = clock.now();
  let last: { readonly held: HeldUpdate; readonly session: string | undefined } | null = null;
  return async (held: HeldUpdate | null): Promise<void> => {
    if (held === null) {
      if (last !== null && clock.now() >= Date.parse(last.held.endsAt ?? ''))
        actions.record(
          'hold-end',
          `the held serial ${last.held.serial} is published, because served manifests would expire`,
        );
      last = null;
      return;
    }
    const session = (await served.rrdp())?.session;
    // An older hold has its event from the former agent.
    if (last === null && Date.parse(held.since ?? '') >= startedAtMs)
      actions.record('hold', `serial ${held.serial} is held: ${describeHeldUpdate(held)}`);
    if (last !== null && session !== last.session && session !== held.session)
      actions.record(
        'hold-interim',
        `serving the interim session ${session}, because some CAs cannot wait for the hold`,
      );
    last = { held, session };
  };
}
