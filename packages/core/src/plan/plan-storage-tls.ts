/**
 * Plans and checks mutual TLS between the GlusterFS daemons of the nodes.
 *
 * Terms:
 * - Trust list: the certificates that GlusterFS accepts, by node, with a serial number. It is on
 *   the shared volume, and each node has a local copy. The step `trust.set` distributes a new list.
 * - Newcomer: a configured server that is in no cluster yet. It starts with TLS on.
 * - Switch: turning TLS on for a volume that is in use. All nodes do it together, and for good.
 * - Facts: the report of a server's agent. A server without facts is unreachable.
 *
 * Invariant: a node is on the trust list before it joins, and stays there until it has left or is
 * down and being removed. While TLS is on, a certificate that another member reports never replaces
 * its listed one.
 */

import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { hostName, type Ip } from '../model/ip.ts';
import {
  hasTlsOptions,
  type NodeCertificateList,
  newerTrust,
  tlsOptions,
} from '../model/storage-trust.ts';
import { finding, type UserError } from '../model/user-error.ts';
import { isMember } from '../ports/storage-pool.ts';
import { canonicalJson } from '../services/container-spec.ts';
import { krillSpec } from '../services/krill.ts';
import { wantedBricks } from './bricks.ts';
import { clusterOf } from './plan-krill.ts';
import { leavingNodes } from './plan-members.ts';
import type { Step } from './step.ts';

const tlsOf = ({ facts }: Observed, ip: Ip) => facts.get(ip)?.storageTls;

/** False if the operator has given GlusterFS other certificates. The plan then leaves TLS alone. */
const isTlsManaged = (observed: Observed): boolean => tlsOf(observed, observed.self) !== undefined;

const isVolumeInUse = ({ volume }: Observed): boolean =>
  volume !== null && volume.status !== 'created';

/** For a volume in use, its options decide. For a new volume, the settings do. */
export const usesTls = (observed: Observed, { settings }: Desired): boolean =>
  isTlsManaged(observed) &&
  (isVolumeInUse(observed)
    ? hasTlsOptions(observed.volume?.options)
    : (settings.storage.tls ?? true));

const wantsSwitch = (observed: Observed, { settings }: Desired): boolean =>
  settings.storage.tls === true &&
  isVolumeInUse(observed) &&
  !hasTlsOptions(observed.volume?.options);

export function withTlsOptions(observed: Observed, desired: Desired): Desired {
  if (!usesTls(observed, desired)) return desired;
  const { volume } = desired;
  return { ...desired, volume: { ...volume, options: { ...volume.options, ...tlsOptions } } };
}

const currentTrustList = ({ trust, contents }: Observed) => newerTrust(trust, contents?.trust);

const newcomers = ({ facts, self }: Observed, { nodes }: Desired): readonly Ip[] =>
  nodes.filter((ip) => ip !== self && facts.get(ip)?.cluster === null);

/**
 * The server is in no cluster, Swarm or pool. It may have the address of a lost node, and then
 * replaces that node's certificate. The operator confirms this in another step.
 */
function isFreshInstall({ facts, peers }: Observed, ip: Ip): boolean {
  const nodeFacts = facts.get(ip);
  const isAlone = nodeFacts?.swarm.state === 'inactive' && nodeFacts.gluster?.peers.length === 0;
  return isAlone && nodeFacts.cluster === null && !isMember(peers, ip);
}

/**
 * Facts may come over plain HTTP. So a reported certificate is taken only from an unlisted server,
 * from a fresh installation, or from this server itself.
 */
function buildTrustList(observed: Observed, nodes: readonly Ip[]): NodeCertificateList {
  const currentList = currentTrustList(observed)?.certificates ?? {};
  const certificatesFor = (ip: Ip): readonly string[] => {
    const listedCertificates = currentList[ip] ?? [];
    const reportedCertificate = tlsOf(observed, ip)?.certificate ?? null;
    if (reportedCertificate === null || listedCertificates.includes(reportedCertificate))
      return listedCertificates;
    const mayReplace =
      listedCertificates.length === 0 || ip === observed.self || isFreshInstall(observed, ip);
    return mayReplace ? [reportedCertificate] : listedCertificates;
  };
  return Object.fromEntries(nodes.map((ip) => [ip, certificatesFor(ip)]));
}

const reachableNodes = ({ facts }: Observed, nodes: readonly Ip[]): readonly Ip[] =>
  nodes.filter((ip) => facts.has(ip));

/**
 * Nodes that are being removed but are still up. Their bricks may be in use until they have left.
 */
const liveLeavingNodes = (observed: Observed, desired: Desired): readonly Ip[] =>
  leavingNodes(observed, desired).filter(
    (ip) => observed.facts.has(ip) || isMember(observed.peers, ip),
  );

/** Plans the steps after which the GlusterFS daemons of all nodes, old and new, accept each other. */
export function planTrust(observed: Observed, desired: Desired): readonly Step[] {
  if (!usesTls(observed, desired)) return planTlsOff(observed, desired);
  const { self, nodes, joinSecret } = desired;
  const newNodes = newcomers(observed, desired);
  const liveNodes = reachableNodes(observed, nodes);
  const steps: Step[] = [];

  // A member without TLS on a volume with TLS is in the middle of an interrupted switch.
  const nodesWithoutTls = liveNodes.filter((ip) => tlsOf(observed, ip)?.isOn === false);
  const switchingNodes = isVolumeInUse(observed)
    ? nodesWithoutTls.filter((ip) => !newNodes.includes(ip))
    : [];
  if (switchingNodes.length > 0) steps.push({ kind: 'tls.await', nodes: switchingNodes });

  // While the volume is unreadable, it is unknown which nodes leave, so all listed ones stay. Members
  // cannot read a new list then, so only the newcomers are waited for.
  const trustList = currentTrustList(observed);
  const isUnreadable = isVolumeUnreadable(observed);
  const extraNodes = isUnreadable
    ? (Object.keys(trustList?.certificates ?? {}) as Ip[])
    : liveLeavingNodes(observed, desired);
  const certificates = buildTrustList(observed, [...new Set([...nodes, ...extraNodes])]);
  const awaitedNodes = isUnreadable ? newNodes : liveNodes.filter((ip) => ip !== self);

  const isListCurrent = canonicalJson(certificates) === canonicalJson(trustList?.certificates);
  const isDistributed = awaitedNodes.every(
    (ip) => tlsOf(observed, ip)?.serial === trustList?.serial,
  );
  const mustTurnTlsOn = nodesWithoutTls.some((ip) => !switchingNodes.includes(ip));
  if (isListCurrent && isDistributed && !mustTurnTlsOn) return steps;
  // The step warns about newcomers that have not proved their certificate with the join secret.
  const unproven = newNodes.filter((ip) => joinSecret && !observed.facts.get(ip)?.recruit?.proof);
  return [
    ...steps,
    { kind: 'trust.set', certificates, awaited: awaitedNodes, unproven, isOn: true },
  ];
}

/** A server has to turn TLS off before it founds or joins a cluster without TLS. */
function planTlsOff(observed: Observed, desired: Desired): readonly Step[] {
  const newNodes = newcomers(observed, desired);
  const joiningNodes = isVolumeInUse(observed) ? newNodes : [desired.self, ...newNodes];
  const nodes = joiningNodes.filter((ip) => tlsOf(observed, ip)?.isOn);
  return nodes.length === 0 ? [] : [{ kind: 'tls.waive', nodes }];
}

/** Takes the removed nodes off the trust list. It must come after they have left. */
export function planTrustRevocation(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  const departingNodes = liveLeavingNodes(observed, desired);
  if (departingNodes.length === 0 || !usesTls(observed, desired)) return [];
  const awaitedNodes = reachableNodes(observed, nodes).filter((ip) => ip !== self);
  const certificates = buildTrustList(observed, nodes);
  return [{ kind: 'trust.set', certificates, awaited: awaitedNodes, unproven: [], isOn: true }];
}

/** Plans the switch. It comes last in a plan, so that only the remaining nodes take part. */
export function planTlsSwitch(observed: Observed, desired: Desired): readonly Step[] {
  if (!isTlsManaged(observed) || !wantsSwitch(observed, desired)) return [];
  const { self, nodes, release, settings } = desired;
  const reportedCertificates = (ip: Ip) => [tlsOf(observed, ip)?.certificate ?? []].flat();
  const certificates = Object.fromEntries(nodes.map((ip) => [ip, reportedCertificates(ip)]));
  const awaitedNodes = nodes.filter((ip) => ip !== self);
  const krill = settings.stopped
    ? null
    : krillSpec(release, clusterOf(observed, desired).id, settings);
  return [
    { kind: 'trust.set', certificates, awaited: awaitedNodes, unproven: [], isOn: false },
    { kind: 'tls.switch', nodes, krill, destructive: true },
    ...(krill === null ? [] : [{ kind: 'krill.await', mode: settings.krill.mode } as const]),
  ];
}

/**
 * Refuses to give most bricks to newcomers while a member is down. That member would need the new
 * trust list to mount the volume, but can read the list only from the volume.
 */
export function checkLockedOut(observed: Observed, desired: Desired): readonly UserError[] {
  if (!usesTls(observed, desired) || isVolumeUnreadable(observed)) return [];
  const bricks = wantedBricks(observed, desired);
  const newHosts = newcomers(observed, desired).map(hostName);
  const newBricks = bricks.filter(({ host }) => newHosts.includes(host));
  if (newBricks.length * 2 <= bricks.length) return [];
  return desired.nodes
    .filter((ip) => !observed.facts.has(ip) && observed.contents?.members.has(ip))
    .flatMap((ip) =>
      finding(`${ip} does not answer, and would not trust the new servers that get most bricks`, {
        hint: 'start it first, or remove it from the list and add it again later',
      }),
    );
}

/** Refuses to turn TLS off, and checks that each server that begins to use TLS is able to. */
export function checkStorageTls(observed: Observed, desired: Desired): readonly UserError[] {
  const { self, nodes, settings } = desired;
  const isSwitching = wantsSwitch(observed, desired);
  if (settings.storage.tls === false && isVolumeInUse(observed) && usesTls(observed, desired)) {
    return finding('storage.tls is false, but the volume has TLS', {
      hint: 'it cannot be switched off: remove the key',
    });
  }
  const createsTlsVolume = !isVolumeInUse(observed) && settings.storage.tls !== false;
  if (!isSwitching && !createsTlsVolume && !usesTls(observed, desired)) return [];
  const joiningNodes = createsTlsVolume
    ? reachableNodes(observed, nodes)
    : newcomers(observed, desired);
  return (isSwitching ? nodes : joiningNodes).flatMap((ip) => {
    const tls = tlsOf(observed, ip);
    if (!observed.facts.has(ip)) {
      return finding(`${ip} does not answer, and all nodes have to change to TLS together`, {
        hint: 'start it, or remove it from the cluster before you set storage.tls',
      });
    }
    if (observed.facts.get(ip)?.hasOwnGlusterTls) {
      return finding(`GlusterFS on ${ip} has certificates that are not from Krill Manager`, {
        hint: 'move glusterfs.* out of /usr/lib/ssl and /etc/ssl there, and run "systemctl restart krillmanager-agent". To use them instead, set storage.tls to false',
      });
    }
    // Another check reports an agent of an earlier release.
    if (tls?.certificate !== null || ip === self) return [];
    return finding(`${ip} has no key for GlusterFS`, {
      hint: 'see "journalctl -u krillmanager-agent" there',
    });
  });
}
