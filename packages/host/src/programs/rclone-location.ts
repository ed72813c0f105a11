// Follows a remote of rclone through those that it wraps, to where the data is stored.
// Invariant: it is off site only if no file can end up on the cluster's servers alone.
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { dirname, posix, resolve } from 'node:path';
import { type Agents, answersOf, type Ip, UserError } from '@krillmanager/core';
import { resolveName } from '../network/network.ts';
import { runCommand } from '../run.ts';
import { below, rclone } from './rclone.ts';
import { unknownRemoteAdvice } from './rclone-advice.ts';

export interface RemoteLocation {
  /** Why the data would be lost with the cluster's servers; null if it is off site. */
  readonly whyHere: string | null;
  readonly isEncrypted: boolean;
}

type Options = Readonly<Record<string, string | undefined>>;

interface Surroundings {
  /** The sections of rclone.conf. They have secrets, so no message quotes a whole value. */
  readonly sections: Readonly<Record<string, Options>>;
  readonly nodes: readonly string[];
  /** How many remotes lead here. */
  readonly depth: number;
}

/**
 * It sends nothing to the store.
 * @param nodes from {@link allAddressesOf}
 * @throws UserError if rclone is missing, or does not know a remote on the way
 */
export async function locateRemote(
  remote: string,
  nodes: readonly string[],
): Promise<RemoteLocation> {
  const sections = JSON.parse(await rclone(['config', 'dump']));
  return follow(remote, { sections, nodes, depth: 0 });
}

/** Each of these stores its data in the remote that its option `remote` names. */
const wrappers = ['alias', 'archive', 'cache', 'chunker', 'compress', 'crypt', 'hasher'];
const deepest = 20;

async function follow(remote: string, around: Surroundings): Promise<RemoteLocation> {
  const { name, path, options } = parseRemote(remote, around.sections);
  const { type = '' } = options;
  if (around.depth > deepest)
    throw new UserError(`the remote "${name}" wraps itself`, { hint: 'correct rclone.conf' });
  const inner = { ...around, depth: around.depth + 1 };
  const targets = wrappers.includes(type)
    ? [[options['remote'] ?? '', path]]
    : upstreams(options, path);
  const found = await Promise.all(
    targets.map(([target = '', rest = '']) => follow(joinRemote(target, rest, type), inner)),
  );
  const encrypts = type === 'crypt' && options['no_data_encryption'] !== 'true';
  const isEncrypted = encrypts || (found.length > 0 && found.every((each) => each.isEncrypted));
  // The operator knows more: a tunnel on this server, or a file system that is not listed below.
  if (options['off_site'] === 'true') return { whyHere: null, isEncrypted };
  if (found.length === 0)
    return { whyHere: await whyStoreIsHere(options, path, inner), isEncrypted };
  const reasons = found.flatMap(({ whyHere }) => whyHere ?? []);
  const isMirrored = options['create_policy'] === 'all' && reasons.length < found.length;
  return { whyHere: isMirrored ? null : (reasons[0] ?? null), isEncrypted };
}

/** The remotes of a union or a combine to which a path may be written, each with the path there. */
function upstreams({ type, upstreams = '' }: Options, path: string): readonly string[][] {
  const all = (upstreams.match(/"(?:[^"]|"")*"|\S+/g) ?? []).map(unquote);
  if (type === 'union') {
    const writable = all.filter((each) => !/:(?:ro|nc)$/.test(each));
    return writable.map((each) => [each.replace(/:writeback$/, ''), path]);
  }
  const [first, ...rest] = path.split('/').filter(Boolean);
  const chosen = all.filter((each) => first === undefined || each.startsWith(`${first}=`));
  return chosen.map((each) => [each.slice(each.indexOf('=') + 1), rest.join('/')]);
}

/** Below a crypt remote, the path is encrypted, so its names lead to no other mount or upstream. */
const joinRemote = (target: string, path: string, type: string): string =>
  type === 'crypt' || path === '' ? target : below(target, path);

const parameter = /,(\w+)(?:=("(?:[^"]|"")*"|'(?:[^']|'')*'|[^,:]*))?/g;
/** NAME:PATH or :TYPE:PATH, with parameters before the last colon. All else is a local path. */
const remoteForm = new RegExp(
  `^(?<name>:?[^/\\\\:,]+)(?<parameters>(?:${parameter.source})*):(?<path>.*)$`,
);

const unquote = (text: string): string =>
  /^(["']).*\1$/.test(text)
    ? text.slice(1, -1).replaceAll(`${text[0]}${text[0]}`, `${text[0]}`)
    : text;

function parseRemote(remote: string, sections: Surroundings['sections']) {
  const { name, parameters = '', path = remote } = remoteForm.exec(remote)?.groups ?? {};
  if (name === undefined) return { name: path, path, options: { type: 'local' } as Options };
  const prefix = `RCLONE_CONFIG_${name.toUpperCase()}_`;
  const variables = Object.entries(process.env)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => [key.slice(prefix.length).toLowerCase(), value]);
  const given = [...parameters.matchAll(parameter)].map(([, key, value = 'true']) => [
    key,
    unquote(value),
  ]);
  const options: Options = {
    ...(name.startsWith(':') ? { type: name.slice(1) } : sections[name]),
    ...Object.fromEntries([...variables, ...given]),
  };
  if (options['type'] !== undefined) return { name, path, options };
  throw new UserError(`rclone has no remote "${name}" on this node`, { hint: unknownRemoteAdvice });
}

async function whyStoreIsHere(
  { type, endpoint, url, host }: Options,
  path: string,
  around: Surroundings,
): Promise<string | null> {
  const { nodes, sections } = around;
  if (type === 'memory') return 'a remote of type memory stores nothing';
  if (type !== 'local') return whyServerIsHere(endpoint || url || host || '', nodes);
  // An automounter acts only on a path below its mount point.
  const { fstype, source, options } = await mountOf(resolve(path, 'any'));
  // The source of "rclone mount" is a remote. It may be one of another configuration than root's.
  if (fstype === 'fuse.rclone')
    return (await follow(source, around).catch(() => null))?.whyHere ?? null;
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

/** Another process asks, because a share may hang. The directory need not exist yet. */
async function mountOf(path: string): Promise<Record<'fstype' | 'source' | 'options', string>> {
  const argv = ['findmnt', '--json', '--output=FSTYPE,SOURCE,OPTIONS', '--target', path] as const;
  const { stdout, exitCode } = await runCommand(argv, { accept: path === '/' ? [] : [1] });
  // The last one hides the others, such as the automounter's.
  return exitCode === 0 ? JSON.parse(stdout).filesystems.at(-1) : mountOf(dirname(path));
}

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
