import { describeHeldUpdate, type HeldUpdate } from '@krillmanager/core';
import type { AuditTaskPorts } from './ports.ts';

/** krillsync knows nothing of events. @returns a function that derives them from each state of its hold */
export function holdEventRecorder({
  actions,
  served,
  clock,
}: Pick<AuditTaskPorts, 'actions' | 'served' | 'clock'>) {
  const startedAtMs = clock.now();
  let previous: { readonly held: HeldUpdate; readonly session: string | undefined } | null = null;
  return async (held: HeldUpdate | null): Promise<void> => {
    if (held === null) {
      if (previous !== null && clock.now() >= Date.parse(previous.held.endsAt ?? ''))
        actions.record(
          'hold-end',
          `the held serial ${previous.held.serial} is published, because served manifests would expire`,
        );
      previous = null;
      return;
    }
    const session = (await served.rrdp())?.session;
    // An older hold has its event from the former agent.
    if (previous === null && Date.parse(held.since ?? '') >= startedAtMs)
      actions.record('hold', `serial ${held.serial} is held: ${describeHeldUpdate(held)}`);
    if (previous !== null && session !== previous.session && session !== held.session)
      actions.record(
        'hold-interim',
        `serving the interim session ${session}, because some CAs cannot wait for the hold`,
      );
    previous = { held, session };
  };
}
