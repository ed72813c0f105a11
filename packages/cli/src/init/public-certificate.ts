import { until } from '@krillmanager/core';
import type { Machine } from '@krillmanager/machine/machine';
import { NotReady } from '@krillmanager/tls/acme/order-certificate';
import type { Obtained } from '@krillmanager/tls/acme/public-certificate';

const takesMs = 300_000;
/** NGINX loads its new configuration a moment after a change. */
const readyMs = 60_000;

interface Wish {
  readonly force?: boolean;
  readonly log: (line: string) => void;
}

type AcmeMachine = Pick<Machine, 'clock'> & {
  readonly tls: Pick<Machine['tls'], 'obtainCertificate'>;
};

/**
 * Gets a certificate from the public authority now. If an agent is at it already, this waits for it.
 * @throws UserError that says why there is none
 */
export async function getPublicCertificate(machine: AcmeMachine, request: Wish): Promise<Obtained> {
  const { clock } = machine;
  const startedMs = clock.now();
  let end: Obtained = 'busy';
  const attempt = async (): Promise<boolean> => {
    try {
      end = await machine.tls.obtainCertificate({ ...request, atOnce: true });
    } catch (error) {
      if (!(error instanceof NotReady) || clock.now() - startedMs > readyMs) throw error;
      return false;
    }
    return end !== 'busy';
  };
  await until(attempt, {
    clock,
    timeoutMs: takesMs,
    everyMs: 2000,
    what: 'the agent that orders a certificate',
    hint: 'see "krillmanager status"',
  });
  return end;
}
