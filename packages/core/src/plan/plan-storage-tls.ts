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

/** Certificates that the operator has given to GlusterFS stay the operator's business. */
const isOurs = (observed: Observed): boolean => tlsOf(observed, observed.self) !== undefined;

const isInUse = ({ volume }: Observed): boolean => volume !== null && volume.status !== 'created';

/** A volume in use stays as it is. Only {@link planTlsSwitch} changes it. */
export const usesTls = (observed: Observed, { settings }: Desired): boolean =>
  isOurs(observed) &&
  (isInUse(observed) ? hasTlsOptions(observed.volume?.options) : (settings.storage.tls ?? true));

const wantsSwitch = (observed: Observed, { settings }: Desired): boolean =>
  settings.storage.tls === true && isInUse(observed) && !hasTlsOptions(observed.volume?.options);

export function withTlsOptions(observed: Observed, desired: Desired): Desired {
  if (!usesTls(observed, desired)) return desired;
  const { volume } = desired;
  return { ...desired, volume: { ...volume, options: { ...volume.options, ...tlsOptions } } };
}

const heldTrust = ({ trust, contents }: Observed) => newerTrust(trust, contents?.trust);

/** Servers that are in no cluster. They cannot read the list on the volume yet. */
const newcomers = ({ facts, self }: Observed, { nodes }: Desired): readonly Ip[] =>
  nodes.filter((ip) => ip !== self && facts.get(ip)?.cluster === null);

/** It may have the address of a lost node. Then the operator confirms that it takes its place. */
function isBlank({ facts, peers }: Observed, ip: Ip): boolean {
  const found = facts.get(ip);
  const isAlone = found?.swarm.state === 'inactive' && found.gluster?.peers.length === 0;
  return isAlone && found.cluster === null && !isMember(peers, ip);
}

/** Facts come over plain HTTP. So they never replace the certificate of a member. */
function certificatesOf(observed: Observed, nodes: readonly Ip[]): NodeCertificateList {
  const held = heldTrust(observed)?.certificates ?? {};
  const of = (ip: Ip): readonly string[] => {
    const listed = held[ip] ?? [];
    const told = tlsOf(observed, ip)?.certificate ?? null;
    if (told === null || listed.includes(told)) return listed;
    const isNew = listed.length === 0 || ip === observed.self || isBlank(observed, ip);
    return isNew ? [told] : listed;
  };
  return Object.fromEntries(nodes.map((ip) => [ip, of(ip)]));
}

const answering = ({ facts }: Observed, nodes: readonly Ip[]): readonly Ip[] =>
  nodes.filter((ip) => facts.has(ip));

/** Leaving nodes that are up. Their copies may be in use until they have left. */
const partingNodes = (observed: Observed, desired: Desired): readonly Ip[] =>
  leavingNodes(observed, desired).filter(
    (ip) => observed.facts.has(ip) || isMember(observed.peers, ip),
  );

/** The steps after which the GlusterFS of each node, old or new, accepts that of each other. */
export function planTrust(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes, joinSecret } = desired;
  const fresh = newcomers(observed, desired);
  if (!usesTls(observed, desired)) {
    const asked = isInUse(observed) ? fresh : [self, ...fresh];
    const closed = asked.filter((ip) => tlsOf(observed, ip)?.isOn);
    return closed.length === 0 ? [] : [{ kind: 'tls.waive', nodes: closed }];
  }
  const held = heldTrust(observed);
  const isUnreadable = isVolumeUnreadable(observed);
  // While the volume is unreadable, no node is known to leave.
  const parting = isUnreadable
    ? (Object.keys(held?.certificates ?? {}) as Ip[])
    : partingNodes(observed, desired);
  const certificates = certificatesOf(observed, [...new Set([...nodes, ...parting])]);
  const awaited = isUnreadable ? fresh : answering(observed, nodes).filter((ip) => ip !== self);
  const plain = answering(observed, nodes).filter((ip) => tlsOf(observed, ip)?.isOn === false);
  const isSet =
    canonicalJson(certificates) === canonicalJson(held?.certificates) &&
    awaited.every((ip) => tlsOf(observed, ip)?.serial === held?.serial) &&
    !plain.some((ip) => fresh.includes(ip) || !isInUse(observed));
  const unproven = fresh.filter((ip) => joinSecret && !observed.facts.get(ip)?.recruit?.proof);
  const isSwitching = isInUse(observed) && plain.some((ip) => !fresh.includes(ip));
  return [
    ...(isSwitching
      ? [{ kind: 'tls.await', nodes: plain.filter((ip) => !fresh.includes(ip)) } as const]
      : []),
    ...(isSet ? [] : [{ kind: 'trust.set', certificates, awaited, unproven, isOn: true } as const]),
  ];
}

/** After the leaving nodes have left. */
export function planTrustRevocation(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  const parting = partingNodes(observed, desired);
  if (parting.length === 0 || !usesTls(observed, desired)) return [];
  const awaited = answering(observed, nodes).filter((ip) => ip !== self);
  const certificates = certificatesOf(observed, nodes);
  return [{ kind: 'trust.set', certificates, awaited, unproven: [], isOn: true }];
}

/** The last steps of a plan, so that the nodes are those that stay. */
export function planTlsSwitch(observed: Observed, desired: Desired): readonly Step[] {
  if (!isOurs(observed) || !wantsSwitch(observed, desired)) return [];
  const { self, nodes, release, settings } = desired;
  const told = (ip: Ip) => [tlsOf(observed, ip)?.certificate ?? []].flat();
  const certificates = Object.fromEntries(nodes.map((ip) => [ip, told(ip)]));
  const awaited = nodes.filter((ip) => ip !== self);
  const krill = settings.stopped
    ? null
    : krillSpec(release, clusterOf(observed, desired).id, settings);
  return [
    { kind: 'trust.set', certificates, awaited, unproven: [], isOn: false },
    { kind: 'tls.switch', nodes, krill, destructive: true },
    ...(krill === null ? [] : [{ kind: 'krill.await', mode: settings.krill.mode } as const]),
  ];
}

/** A node that was down reads the new keys from the volume. For that, it must trust most bricks. */
export function checkLockedOut(observed: Observed, desired: Desired): readonly UserError[] {
  if (!usesTls(observed, desired) || isVolumeUnreadable(observed)) return [];
  const bricks = wantedBricks(observed, desired);
  const newHosts = newcomers(observed, desired).map(hostName);
  if (bricks.filter(({ host }) => newHosts.includes(host)).length * 2 <= bricks.length) return [];
  return desired.nodes
    .filter((ip) => !observed.facts.has(ip) && observed.contents?.members.has(ip))
    .flatMap((ip) =>
      finding(`${ip} does not answer, and would not trust the new servers that get most bricks`, {
        hint: 'start it first, or remove it from the list and add it again later',
      }),
    );
}

export function checkStorageTls(observed: Observed, desired: Desired): readonly UserError[] {
  const { self, nodes, settings } = desired;
  const switches = wantsSwitch(observed, desired);
  if (settings.storage.tls === false && isInUse(observed) && usesTls(observed, desired)) {
    return finding('storage.tls is false, but the volume has TLS', {
      hint: 'it cannot be switched off: remove the key',
    });
  }
  const founds = !isInUse(observed) && settings.storage.tls !== false;
  if (!switches && !founds && !usesTls(observed, desired)) return [];
  const asked = founds ? answering(observed, nodes) : newcomers(observed, desired);
  return (switches ? nodes : asked).flatMap((ip) => {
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
