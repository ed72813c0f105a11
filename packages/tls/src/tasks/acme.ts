import { allRoles, type Fault, fault, hourMs, messageOf } from '@krillmanager/core';
import type { Findings, NodeView, SharedState, Task, Writes } from '@krillmanager/tasks';
import { failsAs, publishedSettings, volumeFault } from '@krillmanager/tasks';
import { readAcmeState } from '../acme/acme-state.ts';
import { describeFailure, NotReady, tryNow } from '../acme/order-certificate.ts';
import type { TlsTaskPorts } from './ports.ts';

type OrderPorts = TlsTaskPorts & Writes<SharedState, 'renewAtMs'>;

const everyMs = 30_000;
/**
 * The interval until the first certificate. Each run queries all nodes, so it must not follow each call
 * of `status`.
 */
const beforeFirstEveryMs = 5000;

const notIssued = (what: string): Fault => fault('certificate-not-issued', what, tryNow);

/** An ACME server limits failed orders, and some names have other addresses at each DNS query. */
const maxAddressChanges = 4;

/**
 * Until DNS points to the cluster, every order fails, and the back-off grows to hours. A DNS change ends that wait.
 * @returns a test for whether a name has an address that it did not have at an earlier call
 */
export function namesWatch(resolve: OrderPorts['network']['resolve']) {
  let knownAddresses: ReadonlySet<string> | null = null;
  let addressChanges = 0;
  return async (names: readonly string[]): Promise<boolean> => {
    const answers = [...new Set(names)].map(async (name) =>
      (await resolve(name).catch(() => [])).map((address) => `${name} ${address}`),
    );
    const addresses = new Set((await Promise.all(answers)).flat());
    const hasGainedAddress = knownAddresses !== null && !addresses.isSubsetOf(knownAddresses);
    knownAddresses = addresses.union(knownAddresses ?? addresses);
    addressChanges += Number(hasGainedAddress);
    return hasGainedAddress && addressChanges <= maxAddressChanges;
  };
}

/** The leader renews the ACME certificate. Every agent shows when that is due. */
export function acmeTasks(ports: OrderPorts): readonly Task[] {
  const { files, monotonicMs, link, log, state, tls } = ports;
  const hasNewAddress = namesWatch(ports.network.resolve);
  let notReadySinceMs: number | null = null;
  const common = {
    roles: allRoles,
    // A new certificate may come from `init`, and operators want to see when it is renewed.
    everyMs: () => (state.renewAtMs === null ? beforeFirstEveryMs : everyMs),
    isNeeded: (view: NodeView) => publishedSettings(view)?.tls.mode === 'acme',
  };

  const order = async (view: NodeView): Promise<Findings> => {
    // With a wrong clock, a certificate seems due or invalid.
    if (!link.sharesTime(view)) return {};
    const nowMs = monotonicMs();
    const names = Object.values(publishedSettings(view)?.domains ?? {});
    const atOnce =
      (await readAcmeState(files)).failure !== undefined && (await hasNewAddress(names));
    try {
      const waitedMs = nowMs - (notReadySinceMs ?? nowMs);
      const outcome = await tls.obtainCertificate({ log: () => undefined, waitedMs, atOnce });
      if (outcome === 'issued') log('renewed: certificate from the ACME server');
      notReadySinceMs = null;
    } catch (error) {
      notReadySinceMs = error instanceof NotReady ? (notReadySinceMs ?? nowMs) : null;
      // A failed order is on the volume, with the time of its retry.
      if (notReadySinceMs !== null || !(await readAcmeState(files)).failure)
        return { faults: [volumeFault(error) ?? notIssued(messageOf(error))] };
    }
    const { failure } = await readAcmeState(files);
    return failure === undefined ? {} : { faults: [notIssued(describeFailure(failure))] };
  };

  const readRenewal = async (): Promise<undefined> => {
    const { failure, issued } = await readAcmeState(files);
    state.renewAtMs = failure?.againMs ?? issued?.renewAtMs ?? null;
  };
  const explain = failsAs('certificate-not-issued', '', tryNow);
  return [
    { ...common, name: 'acme', runsOn: 'leader', timeoutMs: 2 * hourMs, run: order, explain },
    { ...common, name: 'acme-renewal', run: readRenewal },
  ];
}
