import { type Clock, messageOf } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host/files/read-text';
import { KrillApiError } from '@krillmanager/krill-api';

/** NGINX keeps a request waiting while no Krill runs. So these pauses only bridge the loss of a connection or a node. */
const pausesMs = [2000, 4000, 8000, 16_000];
const giveUpAfterMs = 60_000;

const lostConnection = /^(ECONNRESET|EPIPE|ECONNREFUSED|EHOSTUNREACH|ETIMEDOUT)$/;

/** Krill has refused a change because it does not fit the present ROAs or ASPAs. */
export const isOutdated = ({ label }: KrillApiError): boolean =>
  label === 'ca-roa-delta-error' || label === 'ca-aspa-unknown-customer-as';

function isTransient(error: unknown): boolean {
  if (error instanceof KrillApiError)
    return [502, 503, 504].includes(error.status) || isOutdated(error);
  if (lostConnection.test(errorCode(error) ?? '')) return true;
  return error instanceof Error && isTransient(error.cause);
}

/**
 * Repeats the work after a failover, or after somebody else's change.
 * @param work reads Krill anew, so it never repeats a change that has taken effect
 */
export async function withNewAttempts<T>(
  work: () => Promise<T>,
  { clock, log }: { readonly clock: Clock; readonly log: (line: string) => void },
  mayRepeat: (error: unknown) => boolean = () => true,
): Promise<T> {
  let deadlineMs: number | undefined;
  for (const pauseMs of pausesMs) {
    try {
      return await work();
    } catch (error) {
      deadlineMs ??= clock.now() + giveUpAfterMs;
      if (!isTransient(error) || !mayRepeat(error) || clock.now() > deadlineMs) throw error;
      log(`! ${messageOf(error)}\n  reading Krill again in ${pauseMs / 1000} s …`);
      await clock.sleep(pauseMs);
    }
  }
  return work();
}
