/**
 * Plans the trust list: the TLS certificates that GlusterFS accepts, by node, with a serial number.
 * The step `trust.set` distributes a new list, and waits until the `awaited` nodes have it.
 * `facts` has the reports of the reachable servers. Newcomers are servers in no cluster yet.
 *
 * Invariant: a node is on the trust list before it joins, and stays there until it has left or is down and being
 * removed. While TLS is on, a certificate that another member reports never replaces its listed one.
 */

import {
  type Ip,
  isMember as isConnectedPeer,
  isSameJson,
  type NodeCertificateList,
  newerTrust,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, leavingNodes, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { isVolumeInUse, newcomers, reachableNodes, tlsOf, usesTls } from './plan-storage-tls.ts';

/** This server's local copy or the list on the volume, whichever is newer. */
const currentTrustList = ({ trust, contents }: Observed) => newerTrust(trust, contents?.trust);

function belongsNowhere({ facts, peers }: Observed, ip: Ip): boolean {
  const nodeFacts = facts.get(ip);
  const isAlone = nodeFacts?.swarm.state === 'inactive' && nodeFacts.gluster?.peers.length === 0;
  return isAlone && nodeFacts.cluster === null && !isConnectedPeer(peers, ip);
}

/**
 * Facts may come over plain HTTP, so another server's report does not replace a listed certificate. The exception is a
 * server that belongs nowhere: it has taken the address of a lost node, which the operator confirms in another step.
 */
function certificatesToTrust(observed: Observed, ip: Ip): readonly string[] {
  const listedCertificates = currentTrustList(observed)?.certificates[ip] ?? [];
  const reportedCertificate = tlsOf(observed, ip)?.certificate ?? null;
  if (reportedCertificate === null || listedCertificates.includes(reportedCertificate))
    return listedCertificates;
  const acceptsReport =
    listedCertificates.length === 0 || ip === observed.self || belongsNowhere(observed, ip);
  return acceptsReport ? [reportedCertificate] : listedCertificates;
}

const buildTrustList = (observed: Observed, nodes: readonly Ip[]): NodeCertificateList =>
  Object.fromEntries(nodes.map((ip) => [ip, certificatesToTrust(observed, ip)]));

/** Nodes that are being removed but are still up. Their bricks may be in use until they have left. */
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
export function planInterruptedSwitch(observed: Observed, desired: Desired): readonly Step[] {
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

/** Distributes the trust list, which also turns TLS on for nodes that do not use the volume yet. */
function planTrustList(observed: Observed, desired: Desired): readonly Step[] {
  const currentList = currentTrustList(observed);
  const certificates = buildTrustList(observed, nodesToTrust(observed, desired));
  const recipients = listRecipients(observed, desired);

  const isListChanged = !isSameJson(certificates, currentList?.certificates);
  const isRecipientBehind = recipients.some(
    (ip) => tlsOf(observed, ip)?.serial !== currentList?.serial,
  );
  const mustTurnTlsOn = desired.nodes.some(
    (ip) => hasTlsOff(observed, ip) && !usesVolumeAlready(observed, desired, ip),
  );
  if (isListChanged || isRecipientBehind || mustTurnTlsOn) {
    return [{ kind: 'trust.set', certificates, awaited: recipients, isOn: true }];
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
  return [{ kind: 'trust.set', certificates, awaited: awaitedNodes, isOn: true }];
}
