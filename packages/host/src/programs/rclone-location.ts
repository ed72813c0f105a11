// Follows a remote of rclone through those that it wraps, to where the data is stored.
// Invariant: it is off site only if no file can end up on the cluster's servers alone.
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { posix, resolve } from 'node:path';
import { type Agents, answersOf, type Ip } from '@krillmanager/core';
import { resolveName } from '../network/network.ts';
import { mountBelow } from './find-mount.ts';
import { type Options, parseRemote, readSections, type Sections } from './rclone-config.ts';

export interface RemoteLocation {
  /** Why the data would be lost with the cluster's servers; null if it is off site. */
  readonly whyHere: string | null;
  /** A remote of type `crypt` is on the way. */
  readonly hasCrypt: boolean;
}

interface Surroundings {
  readonly sections: Sections;
  readonly nodes: readonly string[];
  /** How many remotes lead here. */
  readonly depth: number;
}

/**
 * Sends nothing to the store.
 * @param nodes from {@link allAddressesOf}
 * @param known rclone.conf, if the caller has just read it
 * @throws UserError if rclone is missing, or does not know a remote on the way
 */
export async function locateRemote(
  remote: string,
  nodes: readonly string[],
  known?: Sections,
): Promise<RemoteLocation> {
  return follow(remote, { sections: known ?? (await readSections()), nodes, depth: 0 });
}

async function follow(remote: string, context: Surroundings): Promise<RemoteLocation> {
  const { path, options, targets } = parseRemote(remote, context.sections, context.depth);
  const inner = { ...context, depth: context.depth + 1 };
  const targetLocations = await Promise.all(targets.map((target) => follow(target, inner)));
  const hasCrypt = options['type'] === 'crypt' || targetLocations.some((each) => each.hasCrypt);
  // The operator knows more: a tunnel on this server, or a file system that is not listed below.
  if (options['off_site'] === 'true') return { whyHere: null, hasCrypt };
  if (targetLocations.length === 0)
    return { whyHere: await whyStoreIsHere(options, path, inner), hasCrypt };
  const reasons = targetLocations.flatMap(({ whyHere }) => whyHere ?? []);
  const isMirrored = options['create_policy'] === 'all' && reasons.length < targetLocations.length;
  return { whyHere: isMirrored ? null : (reasons[0] ?? null), hasCrypt };
}

async function whyStoreIsHere(
  { type, endpoint, url, host }: Options,
  path: string,
  context: Surroundings,
): Promise<string | null> {
  const { nodes, sections } = context;
  if (type === 'memory') return 'a remote of type memory stores nothing';
  if (type !== 'local') return whyServerIsHere(endpoint || url || host || '', nodes);
  const { fstype, source, options } = await mountBelow(path);
  // The source of "rclone mount" is a remote. It may be one of another configuration than root's.
  if (fstype === 'fuse.rclone')
    return (await follow(source, context).catch(() => null))?.whyHere ?? null;
  if (networkFileSystems.test(fstype) || source.includes('://'))
    return source.includes(':') || source.startsWith('//') ? whyServerIsHere(source, nodes) : null;
  // A block device over the network, such as iSCSI.
  if (options.split(',').includes('_netdev')) return null;
  const [first = ''] = posix.normalize(path).split('/');
  const typo = first in sections ? ` (in rclone.conf, "${first}" lacks its colon)` : '';
  return `${resolve(path)} is a local directory on this server${typo}`;
}

const networkFileSystems =
  /^(?:nfs4?|cifs|smb3|ceph|afs|lustre|fuse\.(?:sshfs|glusterfs|ceph-fuse|s3fs|gcsfuse))$/;

/** @param server a URL, a host, or a mount's source: HOST:/PATH, //HOST/SHARE, USER@HOST: */
async function whyServerIsHere(server: string, nodes: readonly string[]): Promise<string | null> {
  const [, bracketed, plain] =
    /^(?:(?:\w+:)?\/\/)?(?:[^/]*@)?(?:\[(.*?)\]|([^/:]*))/.exec(server) ?? [];
  const host = isIP(server) ? server : (bracketed ?? plain ?? '');
  if (host === '') return null;
  // With a proxy, this server may be unable to resolve names outside.
  const addresses = await resolveName(host).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((each = []) =>
    each.map(({ address }) => address),
  );
  if (addresses.some((ip) => ip.startsWith('127.') || own.includes(ip)))
    return `the store at ${host} runs on this server`;
  return addresses.some((ip) => nodes.includes(ip))
    ? `the store at ${host} runs on a node of this cluster`
    : null;
}

/** A store may listen on another address of a node than the one in the cluster's list. */
export async function allAddressesOf(
  nodes: readonly Ip[],
  agents: Pick<Agents, 'facts'>,
): Promise<readonly Ip[]> {
  // A node that does not answer keeps its listed address. If it is down, so is its store.
  const facts = await answersOf(nodes, (ip) => agents.facts(ip));
  return [...nodes, ...[...facts.values()].flatMap(({ addresses }) => addresses)];
}
