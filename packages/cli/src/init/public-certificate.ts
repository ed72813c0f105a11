import { until } from '@krillmanager/core';
import type { Machine } from '@krillmanager/machine/machine';
import { NotReady } from '@krillmanager/tls/acme/order-certificate';
import type { Obtained } from '@krillmanager/tls/acme/public-certificate';

const orderTimeoutMs = 300_000;
/** NGINX loads its new configuration a moment after a change. */
const nginxReadyTimeoutMs = 60_000;

interface OrderRequest {
  readonly force?: boolean;
  readonly log: (line: string) => void;
}

type AcmeMachine = Pick<Machine, 'clock'> & {
  readonly tls: Pick<Machine['tls'], 'obtainCertificate'>;
};

/**
 * Gets a certificate from the ACME server now. If an agent is ordering one already, this waits for that
 * order.
 * @throws UserError that says why there is none
 */
export async function getPublicCertificate(
  machine: AcmeMachine,
  request: OrderRequest,
): Promise<Obtained> {
  const { clock } = machine;
  const startedMs = clock.now();
  let outcome: Obtained = 'busy';
  const attempt = async (): Promise<boolean> => {
    try {
      outcome = await machine.tls.obtainCertificate({ ...request, atOnce: true });
    } catch (error) {
      if (!(error instanceof NotReady) || clock.now() - startedMs > nginxReadyTimeoutMs)
        throw error;
      return false;
    }
    return outcome !== 'busy';
  };
  await until(attempt, {
    clock,
    timeoutMs: orderTimeoutMs,
    everyMs: 2000,
    what: 'the agent that orders a certificate',
    hint: 'see "krillmanager status"',
  });
  return outcome;
}
