import {
  type AcmeContext,
  type AcmePorts,
  ownRenewal,
  readAcmeContext,
  writeAcmeState,
} from './acme-state.ts';
import {
  fetchRenewalSuggestion,
  type OrderOptions,
  orderCertificate,
} from './order-certificate.ts';

export interface ObtainOptions extends OrderOptions {
  /** Also if the certificate is not due. */
  readonly force?: boolean;
  /** Also before the time of the next try after a failure. */
  readonly atOnce?: boolean;
}

export type Obtained = 'issued' | 'valid' | 'later' | 'busy';

/**
 * Gets a certificate from the ACME server if that is due. Any process may order, one at a time. If that
 * process dies, the next one resumes its order.
 * @throws UserError that says why there is none. The volume has the reason and the next try
 */
export async function obtainCertificate(
  ports: AcmePorts,
  options: ObtainOptions,
): Promise<Obtained> {
  const earlyOutcome = outcomeIfIdle(await readAcmeContext(ports), ports, options);
  if (earlyOutcome !== null) return earlyOutcome;
  const lock = await ports.acmeLock('order of a certificate').tryLock();
  if (!lock.held) return 'busy';
  try {
    // Read again, because the previous holder of the lock may have finished the order.
    const acme = await askWhenToRenew(await readAcmeContext(ports), ports);
    const outcome = outcomeIfIdle(acme, ports, options);
    if (outcome !== null || acme === null) return outcome ?? 'valid';
    await orderCertificate(acme, ports, options);
    return 'issued';
  } finally {
    await lock.release();
  }
}

/** After a failed order, also a forced one, a retry is always due: `status` has announced it. */
const isDue = (acme: AcmeContext, nowMs: number): boolean =>
  acme.state.failure !== undefined || (ownRenewal(acme)?.renewAtMs ?? 0) <= nowMs;

export async function isAcmeDue(ports: AcmePorts): Promise<boolean> {
  const acme = await readAcmeContext(ports);
  return acme !== null && isDue(acme, ports.clock.now());
}

/** `valid` or `later` if there is nothing to do now. Null if an order, or a query for the renewal window, is due. */
function outcomeIfIdle(
  acme: AcmeContext | null,
  { clock }: AcmePorts,
  { force, atOnce }: ObtainOptions,
): Obtained | null {
  if (acme === null) return 'valid';
  const nowMs = clock.now();
  if (force !== true && !isDue(acme, nowMs))
    return (ownRenewal(acme)?.askAgainMs ?? 0) <= nowMs ? null : 'valid';
  return atOnce !== true && (acme.state.failure?.againMs ?? 0) > nowMs ? 'later' : null;
}

/** Asks the ACME server from time to time, because it may want an earlier renewal. */
async function askWhenToRenew(
  acme: AcmeContext | null,
  ports: AcmePorts,
): Promise<AcmeContext | null> {
  const renewal = acme && ownRenewal(acme);
  if (!acme?.served || !renewal || renewal.askAgainMs > ports.clock.now()) return acme;
  const issued = {
    ...renewal,
    ...(await fetchRenewalSuggestion(acme, acme.served, ports, renewal)),
  };
  const state = { ...acme.state, issued };
  await writeAcmeState(ports, state);
  return { ...acme, state };
}
