import { describeHeldUpdate, type HeldUpdate } from '@krillmanager/core';
import type { AuditTaskPorts } from './ports.ts';

/**
 * Records events for the operator's timeline when krillsync holds back an update that removes too
 * much: the hold begins, an interim RRDP session publishes the CAs that cannot wait (e.g. because
 * their served manifests expire soon), or the hold expires. krillsync records no events itself, so
 * they are derived from the changes of its state.
 * @returns a function to call regularly with the held update, or with null if there is none
 */
export function holdEventRecorder({ actions, served, clock }: AuditTaskPorts) {
  const startedAtMs = clock.now();
  let previous: { readonly held: HeldUpdate; readonly servedSession: string | undefined } | null =
    null;

  /** An older hold was recorded by the previous agent process. */
  const beganAfterAgentStart = ({ since }: HeldUpdate): boolean =>
    since !== undefined && Date.parse(since) >= startedAtMs;
  /** A hold that ends earlier was accepted or undone, which is not recorded here. */
  const hasExpired = ({ endsAt }: HeldUpdate): boolean =>
    endsAt !== undefined && clock.now() >= Date.parse(endsAt);

  return async (held: HeldUpdate | null): Promise<void> => {
    if (held === null) {
      if (previous !== null && hasExpired(previous.held))
        actions.record(
          'hold-end',
          `the held serial ${previous.held.serial} is published, because served manifests would expire`,
        );
      previous = null;
      return;
    }
    const servedSession = (await served.rrdp())?.session;
    const isNewHold = previous === null && beganAfterAgentStart(held);
    if (isNewHold)
      actions.record('hold', `serial ${held.serial} is held: ${describeHeldUpdate(held)}`);

    const hasSessionChanged = previous !== null && servedSession !== previous.servedSession;
    // The held update has Krill's RRDP session. A change to any other one is krillsync's own work.
    const isNewInterim = hasSessionChanged && servedSession !== held.session;
    if (isNewInterim)
      actions.record(
        'hold-interim',
        `serving the interim session ${servedSession}, because some CAs cannot wait for the hold`,
      );
    previous = { held, servedSession };
  };
}
