import { describeHeldUpdate, type HeldUpdate } from '@krillmanager/core';
import type { AuditTaskPorts } from './ports.ts';

/**
 * Records events for the operator's timeline when krillsync holds back an update that removes too
 * much: the hold begins, an interim session publishes the CAs that cannot wait, or the hold
 * expires. krillsync records no events itself, so they are derived from the changes of its state.
 * @returns a function to call regularly with the held update, or with null if there is none
 */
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
    // A hold that began before this agent started was recorded by the previous agent process.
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
