import { type Fault, fault, messageOf } from '@krillmanager/core';
import { volumeFault } from '../node/explain-error.ts';
import { periodic } from '../node/periodic.ts';
import { isSettled, leads, type View } from '../node/view.ts';
import { type AcmePorts, readAcmeState } from './acme-state.ts';
import { describeFailure, NotReady, tryNow } from './order-certificate.ts';
import { obtainCertificate } from './public-certificate.ts';

interface KeeperPorts extends AcmePorts {
  readonly sharesTime: () => boolean;
  readonly resolve: (name: string) => Promise<readonly string[]>;
}

const everyMs = 30_000;
/** Before the first certificate. A look asks all nodes, so it must not follow each call of `status`. */
const firstMs = 5000;

const notIssued = (what: string): Fault => fault('certificate-not-issued', what, tryNow);

/** An authority limits failed orders, and some names have other addresses at each question. */
const mostMoves = 4;

/**
 * Until the DNS leads to the cluster, every order fails, and the pause grows to hours.
 * @returns whether a name has an address that it did not have at an earlier call
 */
export function namesWatch(resolve: KeeperPorts['resolve']) {
  let known: ReadonlySet<string> | null = null;
  let moves = 0;
  return async (names: readonly string[]): Promise<boolean> => {
    const answers = [...new Set(names)].map(async (name) =>
      (await resolve(name).catch(() => [])).map((address) => `${name} ${address}`),
    );
    const found = new Set((await Promise.all(answers)).flat());
    const isNew = known !== null && !found.isSubsetOf(known);
    known = found.union(known ?? found);
    moves += Number(isNew);
    return isNew && moves <= mostMoves;
  };
}

/** Renews the certificate of a public authority. Only the agent on the Swarm's leader does it. */
export function publicCertificateKeeper(ports: KeeperPorts, say: (line: string) => void) {
  const found = {
    /** Why there is no new certificate, and when the next try is. */
    faults: [] as readonly Fault[],
    /** The next renewal or try, milliseconds since the epoch; null in another mode. */
    renewAtMs: null as number | null,
  };
  let notReadySinceMs: number | null = null;

  const hasMoved = namesWatch(ports.resolve);

  const renew = async (names: readonly string[]): Promise<readonly Fault[]> => {
    // With a wrong clock, a certificate seems due or invalid.
    if (!ports.sharesTime()) return [];
    const nowMs = ports.clock.now();
    try {
      const waitedMs = nowMs - (notReadySinceMs ?? nowMs);
      const hasFailed = (await readAcmeState(ports.files)).failure !== undefined;
      const atOnce = hasFailed && (await hasMoved(names));
      const end = await obtainCertificate(ports, { say: () => undefined, waitedMs, atOnce });
      if (end === 'issued') say('renewed: certificate of the public authority');
      notReadySinceMs = null;
    } catch (error) {
      notReadySinceMs = error instanceof NotReady ? (notReadySinceMs ?? nowMs) : null;
      if (notReadySinceMs !== null) return [notIssued(messageOf(error))];
    }
    const { failure } = await readAcmeState(ports.files);
    return failure === undefined ? [] : [notIssued(describeFailure(failure))];
  };

  const look = async (view: View): Promise<void> => {
    const { volume, mount } = view;
    const isOurs = volume?.settings?.tls.mode === 'acme' && isSettled(view);
    if (!isOurs || !mount.answering) {
      Object.assign(found, { faults: [], renewAtMs: null });
      return;
    }
    const failed = (error: unknown) => [volumeFault(error) ?? notIssued(messageOf(error))];
    found.faults = leads(view)
      ? await renew(Object.values(volume.settings.domains)).catch(failed)
      : [];
    const state = await readAcmeState(ports.files).catch(() => null);
    found.renewAtMs = state?.failure?.againMs ?? state?.issued?.renewAtMs ?? null;
  };
  // A new certificate may come from `init`, and operators want to see when it is renewed.
  const restMs = (): number => (found.renewAtMs === null ? firstMs : everyMs);
  return Object.assign(found, { look: periodic(restMs, ports.clock.now, look) });
}
