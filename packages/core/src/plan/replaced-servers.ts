import type { Desired, Observed } from '../model/cluster.ts';
import { type Ip, ipOfHost } from '../model/ip.ts';
import { isMember, isPeer, type PoolRecord } from '../ports/storage-pool.ts';

/** New servers at the addresses of lost nodes: they are in no Swarm and know no cluster. */
export function replacedNodes({ self, contents, facts }: Observed, { nodes }: Desired) {
  return nodes.filter((ip) => {
    const found = facts.get(ip);
    const isBlank = found?.cluster === null && found.swarm.state === 'inactive';
    const isRecorded = contents?.members.has(ip) || contents?.evicted.includes(ip);
    return ip !== self && isBlank && found?.leaving !== true && isRecorded === true;
  });
}

/** What is observed, without the lost nodes. So the new servers are added like any others. */
export function withoutLostNodes(observed: Observed, desired: Desired): Observed {
  const lost = replacedNodes(observed, desired);
  const { contents, swarmNodes } = observed;
  if (lost.length === 0 || contents === null) return observed;
  const others = <V>(all: ReadonlyMap<Ip, V>) => new Map([...all].filter(([ip]) => !isLost(ip)));
  const isLost = (ip: Ip): boolean => lost.includes(ip);
  const ids = lost.map((ip) => contents.members.get(ip)?.swarmNodeId);
  return {
    ...observed,
    swarmNodes: swarmNodes.filter(({ id }) => !ids.includes(id)),
    contents: { ...contents, members: others(contents.members), wanted: others(contents.wanted) },
  };
}

/** The pool lists this server, but its glusterd knows no pool: it was installed anew. */
export const isReinstalledPeer = ({ self, volume, peers, facts }: Observed, ip: Ip): boolean =>
  ip !== self &&
  volume !== null &&
  facts.get(ip)?.gluster?.peers.length === 0 &&
  peers.some((peer) => isPeer(peer, ip)) &&
  !isMember(peers, ip);

/** The pool's members, as this server's glusterd knows them. */
export function poolRecord({ self, peers, facts }: Observed): PoolRecord {
  const { uuid, opVersion = null } = facts.get(self)?.gluster ?? {};
  const own = uuid === undefined ? [] : [{ ip: self, uuid }];
  const others = peers.flatMap(({ hosts, uuid: id }) => {
    const ip = hosts.map(ipOfHost).find((each) => each !== null);
    return ip == null ? [] : [{ ip, uuid: id }];
  });
  return { opVersion, members: [...own, ...others] };
}
