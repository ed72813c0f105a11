/**
 * Decides whether GlusterFS uses mutual TLS, and plans the switch to TLS for a volume that is in
 * use. `facts` has the reports of the agents that answer.
 *
 * Invariant: all nodes switch together, and never back.
 */

import { hasTlsOptions, type Ip, krillSpec, tlsOptions } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { clusterOf } from './plan-krill.ts';

export const tlsOf = ({ facts }: Observed, ip: Ip) => facts.get(ip)?.storageTls;

/**
 * An agent reports no `storageTls` if the operator has given GlusterFS their own certificates.
 * The plan then leaves TLS alone.
 */
const isTlsManaged = (observed: Observed): boolean => tlsOf(observed, observed.self) !== undefined;

/** GlusterFS reports the status "created" until a volume is first started. */
export const isVolumeInUse = ({ volume }: Observed): boolean =>
  volume !== null && volume.status !== 'created';

/** For a volume in use, its options decide. For a new volume, the settings do. */
export const usesTls = (observed: Observed, { settings }: Desired): boolean =>
  isTlsManaged(observed) &&
  (isVolumeInUse(observed)
    ? hasTlsOptions(observed.volume?.options)
    : (settings.storage.tls ?? true));

export const wantsSwitch = (observed: Observed, { settings }: Desired): boolean =>
  settings.storage.tls === true &&
  isVolumeInUse(observed) &&
  !hasTlsOptions(observed.volume?.options);

export function withTlsOptions(observed: Observed, desired: Desired): Desired {
  if (!usesTls(observed, desired)) return desired;
  const { volume } = desired;
  return { ...desired, volume: { ...volume, options: { ...volume.options, ...tlsOptions } } };
}

/** The other configured servers that are in no cluster yet. Their default is TLS on. */
export const newcomers = ({ facts, self }: Observed, { nodes }: Desired): readonly Ip[] =>
  nodes.filter((ip) => ip !== self && facts.get(ip)?.cluster === null);

export const reachableNodes = ({ facts }: Observed, nodes: readonly Ip[]): readonly Ip[] =>
  nodes.filter((ip) => facts.has(ip));

/** Plans the switch. It comes last in a plan, so that only the remaining nodes take part. */
export function planTlsSwitch(observed: Observed, desired: Desired): readonly Step[] {
  if (!isTlsManaged(observed) || !wantsSwitch(observed, desired)) return [];
  const { self, nodes, release, settings } = desired;
  const reportedCertificates = (ip: Ip) => {
    const certificate = tlsOf(observed, ip)?.certificate ?? null;
    return certificate === null ? [] : [certificate];
  };
  const certificates = Object.fromEntries(nodes.map((ip) => [ip, reportedCertificates(ip)]));
  const awaitedNodes = nodes.filter((ip) => ip !== self);
  const krill = settings.stopped
    ? null
    : krillSpec(release, clusterOf(observed, desired).id, settings);
  return [
    // All nodes get each other's certificates while TLS is off. Only the next step turns it on.
    { kind: 'trust.set', certificates, awaited: awaitedNodes, isOn: false },
    { kind: 'tls.switch', nodes, krill, destructive: true },
    ...(krill === null ? [] : [{ kind: 'krill.await', mode: settings.krill.mode } as const]),
  ];
}
