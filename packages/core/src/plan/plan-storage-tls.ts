/**
 * Plans mutual TLS between the GlusterFS daemons of the nodes.
 *
 * Terms:
 * - Trust list: the certificates that GlusterFS accepts, by node, with a serial number. It is on
 *   the shared volume, and each node has a local copy. The step `trust.set` distributes a new list,
 *   and waits until the `awaited` nodes have it.
 * - Newcomer: another configured server that is in no cluster yet. It starts with TLS on.
 * - Switch: turning TLS on for a volume that is in use. All nodes do it together, and for good.
 * - Facts: the report of a server's agent. A server without facts is unreachable.
 *
 * Invariant: a node is on the trust list before it joins, and stays there until it has left or is
 * down and being removed. While TLS is on, a certificate that another member reports never replaces
 * its listed one.
 */

import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import {
  hasTlsOptions,
  type NodeCertificateList,
  newerTrust,
  tlsOptions,
} from '../model/storage-trust.ts';
import { isMember as isConnectedPeer } from '../ports/storage-pool.ts';
import { canonicalJson } from '../services/container-spec.ts';
import { krillSpec } from '../services/krill.ts';
import { clusterOf } from './plan-krill.ts';
import { leavingNodes } from './plan-members.ts';
import type { Step } from './step.ts';

const tlsOf = ({ facts }: Observed, ip: Ip) => facts.get(ip)?.storageTls;

/**
 * An agent reports no `storageTls` if the operator has given GlusterFS their own certificates, or
 * if its release is too old. The plan then leaves TLS alone.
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

/** This server's local copy or the list on the volume, whichever is newer. */
const currentTrustList = ({ trust, contents }: Observed) => newerTrust(trust, contents?.trust);

export const newcomers = ({ facts, self }: Observed, { nodes }: Desired): readonly Ip[] =>
  nodes.filter((ip) => ip !== self && facts.get(ip)?.cluster === null);

function belongsNowhere({ facts, peers }: Observed, ip: Ip): boolean {
  const nodeFacts = facts.get(ip);
  const isAlone = nodeFacts?.swarm.state === 'inactive' && nodeFacts.gluster?.peers.length === 0;
  return isAlone && nodeFacts.cluster === null && !isConnectedPeer(peers, ip);
}

/**
 * Facts may come over plain HTTP, so another server's report does not replace a listed certificate.
 * The exception is a server that belongs nowhere: it has taken the address of a lost node, which
 * the operator confirms in another step.
 */
function certificatesToTrust(observed: Observed, ip: Ip): readonly string[] {
  const listed = currentTrustList(observed)?.certificates[ip] ?? [];
  const reported = tlsOf(observed, ip)?.certificate ?? null;
  if (reported === null || listed.includes(reported)) return listed;
  const acceptsReport = listed.length === 0 || ip === observed.self || belongsNowhere(observed, ip);
  return acceptsReport ? [reported] : listed;
}

const buildTrustList = (observed: Observed, nodes: readonly Ip[]): NodeCertificateList =>
  Object.fromEntries(nodes.map((ip) => [ip, certificatesToTrust(observed, ip)]));

export const reachableNodes = ({ facts }: Observed, nodes: readonly Ip[]): readonly Ip[] =>
  nodes.filter((ip) => facts.has(ip));

/**
 * Nodes that are being removed but are still up. Their bricks may be in use until they have left.
 */
const liveLeavingNodes = (observed: Observed, desired: Desired): readonly Ip[] =>
  leavingNodes(observed, desired).filter(
    (ip) => observed.facts.has(ip) || isConnectedPeer(observed.peers, ip),
  );

/** The steps after which the GlusterFS daemons of all nodes, old and new, accept each other. */
export function planTrust(observed: Observed, desired: Desired): readonly Step[] {
  if (!usesTls(observed, desired)) return planTlsOff(observed, desired);
  return [...planInterruptedSwitch(observed, desired), ...planTrustList(observed, desired)];
}

const hasTlsOff = (observed: Observed, ip: Ip): boolean => tlsOf(observed, ip)?.isOn === false;

const usesVolumeAlready = (observed: Observed, desired: Desired, ip: Ip): boolean =>
  isVolumeInUse(observed) && !newcomers(observed, desired).includes(ip);

/** A member without TLS on a volume with TLS is still switching. Its agent completes that. */
function planInterruptedSwitch(observed: Observed, desired: Desired): readonly Step[] {
  const nodes = desired.nodes.filter(
    (ip) => hasTlsOff(observed, ip) && usesVolumeAlready(observed, desired, ip),
  );
  return nodes.length === 0 ? [] : [{ kind: 'tls.await', nodes }];
}

function nodesToTrust(observed: Observed, desired: Desired): readonly Ip[] {
  // While the volume is unreadable, it is unknown which nodes leave, so all listed ones stay.
  const stillTrustedNodes = isVolumeUnreadable(observed)
    ? (Object.keys(currentTrustList(observed)?.certificates ?? {}) as Ip[])
    : liveLeavingNodes(observed, desired);
  return [...new Set([...desired.nodes, ...stillTrustedNodes])];
}

/** The other servers that can get a new list now. Members get it only from a readable volume. */
function listRecipients(observed: Observed, desired: Desired): readonly Ip[] {
  if (isVolumeUnreadable(observed)) return newcomers(observed, desired);
  return reachableNodes(observed, desired.nodes).filter((ip) => ip !== desired.self);
}

/** Newcomers that have not proved their certificate with the join secret. They cause a warning. */
function unprovenNewcomers(observed: Observed, desired: Desired): readonly Ip[] {
  if (desired.joinSecret === undefined) return [];
  return newcomers(observed, desired).filter((ip) => !observed.facts.get(ip)?.recruit?.proof);
}

/** Distributes the trust list, which also turns TLS on for nodes that do not use the volume yet. */
function planTrustList(observed: Observed, desired: Desired): readonly Step[] {
  const currentList = currentTrustList(observed);
  const certificates = buildTrustList(observed, nodesToTrust(observed, desired));
  const recipients = listRecipients(observed, desired);

  const isListChanged = canonicalJson(certificates) !== canonicalJson(currentList?.certificates);
  const isRecipientBehind = recipients.some(
    (ip) => tlsOf(observed, ip)?.serial !== currentList?.serial,
  );
  const mustTurnTlsOn = desired.nodes.some(
    (ip) => hasTlsOff(observed, ip) && !usesVolumeAlready(observed, desired, ip),
  );
  if (isListChanged || isRecipientBehind || mustTurnTlsOn) {
    const unproven = unprovenNewcomers(observed, desired);
    return [{ kind: 'trust.set', certificates, awaited: recipients, unproven, isOn: true }];
  }
  return [];
}

/** A server has to turn TLS off before it founds or joins a cluster without TLS. */
function planTlsOff(observed: Observed, desired: Desired): readonly Step[] {
  const founder = isVolumeInUse(observed) ? [] : [desired.self];
  const nodes = [...founder, ...newcomers(observed, desired)].filter(
    (ip) => tlsOf(observed, ip)?.isOn,
  );
  return nodes.length === 0 ? [] : [{ kind: 'tls.waive', nodes }];
}

/** Takes the removed nodes off the trust list. It must come after they have left. */
export function planTrustRevocation(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  if (liveLeavingNodes(observed, desired).length === 0 || !usesTls(observed, desired)) return [];
  const awaitedNodes = reachableNodes(observed, nodes).filter((ip) => ip !== self);
  const certificates = buildTrustList(observed, nodes);
  return [{ kind: 'trust.set', certificates, awaited: awaitedNodes, unproven: [], isOn: true }];
}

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
    // All nodes get the list while TLS is still off. Only the next step turns it on.
    { kind: 'trust.set', certificates, awaited: awaitedNodes, unproven: [], isOn: false },
    { kind: 'tls.switch', nodes, krill, destructive: true },
    ...(krill === null ? [] : [{ kind: 'krill.await', mode: settings.krill.mode } as const]),
  ];
}
