import {
  type AcmePorts,
  ownRenewal,
  readSituation,
  type Situation,
  writeAcmeState,
} from './acme-state.ts';
import { type OrderOptions, orderCertificate, suggestion } from './order-certificate.ts';

export interface ObtainOptions extends OrderOptions {
  /** Also if the certificate is not due. */
  readonly force?: boolean;
  /** Also before the time of the next try after a failure. */
  readonly atOnce?: boolean;
}

export type Obtained = 'issued' | 'valid' | 'later' | 'busy';

/**
 * Gets a certificate from the public authority if that is due. Any process may do it, one at a time.
 * If it dies, the next one resumes its order.
 * @throws UserError that says why there is none. The volume has the reason and the next try
 */
export async function obtainCertificate(
  ports: AcmePorts,
  options: ObtainOptions,
): Promise<Obtained> {
  const early = verdict(await readSituation(ports), ports, options);
  if (early !== null) return early;
  const lock = await ports.acmeLock('order of a certificate').tryLock();
  if (!lock.held) return 'busy';
  try {
    // Read again, because the previous holder of the lock may have finished the order.
    const now = await askWhenToRenew(await readSituation(ports), ports);
    const late = verdict(now, ports, options);
    if (late !== null || now === null) return late ?? 'valid';
    await orderCertificate(now, ports, options);
    return 'issued';
  } finally {
    await lock.release();
  }
}

/** A failure has announced the next try, also if it was that of a forced renewal. */
const isDue = (now: Situation, nowMs: number): boolean =>
  now.state.failure !== undefined || (ownRenewal(now)?.renewAtMs ?? 0) <= nowMs;

export async function isAcmeDue(ports: AcmePorts): Promise<boolean> {
  const now = await readSituation(ports);
  return now !== null && isDue(now, ports.clock.now());
}

/** Null if there is something to do now. */
function verdict(
  now: Situation | null,
  { clock }: AcmePorts,
  { force, atOnce }: ObtainOptions,
): Obtained | null {
  if (now === null) return 'valid';
  const nowMs = clock.now();
  if (force !== true && !isDue(now, nowMs))
    return (ownRenewal(now)?.askAgainMs ?? 0) <= nowMs ? null : 'valid';
  return atOnce !== true && (now.state.failure?.againMs ?? 0) > nowMs ? 'later' : null;
}

/** Asks the authority from time to time, because it may want an earlier renewal. */
async function askWhenToRenew(now: Situation | null, ports: AcmePorts): Promise<Situation | null> {
  const known = now && ownRenewal(now);
  if (!now?.served || !known || known.askAgainMs > ports.clock.now()) return now;
  const issued = { ...known, ...(await suggestion(now, now.served, ports, known.window)) };
  const state = { ...now.state, issued };
  await writeAcmeState(ports, state);
  return { ...now, state };
}
