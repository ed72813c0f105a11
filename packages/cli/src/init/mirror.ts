import {
  type ClusterSettings,
  notificationUri,
  originsOf,
  paths,
  repositoryUris,
  type ServiceSettings,
  usageError,
} from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';
import { originAuthorities } from '../configuration/given-files.ts';
import type { CommandMachine } from '../run/machine.ts';

const leaveFirst = 'correct publication.mode, or run "krillmanager leave" first';

/** @throws UserError unless this server can be what the settings say: a mirror, or a node */
export function requireSameKind(
  { publication }: ServiceSettings,
  current: ClusterSettings | null,
  nodes: number,
  machine: Pick<CommandMachine, 'role'>,
): void {
  if (publication === undefined) {
    if (machine.role === 'mirror') throw usageError('this server is a mirror', leaveFirst);
  } else if (current !== null && current.publication === undefined) {
    throw usageError('this server is a node of a cluster, and cannot be a mirror', leaveFirst);
  } else if (nodes > 1) {
    throw usageError(
      'a mirror is one server, and has no slaves',
      'leave out --slave-ips and "nodes", and run "krillmanager init" on each mirror',
    );
  }
}

/** What a mirror's settings keep of its files. @throws UserError if it would copy itself */
export async function mirrorFiles(
  settings: ServiceSettings,
  { network, addresses }: CommandMachine,
): Promise<Pick<ClusterSettings, 'originAuthorities'>> {
  const { publication, ports } = settings;
  if (publication === undefined) return {};
  const localIps: readonly string[] = [...addresses(), ...network.serviceAddresses()];
  const isHere = (ip: string) => /^(127\.|::1$)/.test(ip) || localIps.includes(ip);
  for (const { uri, host, port } of originsOf(settings)) {
    const found = await network.resolve(host).catch(() => []);
    if (port !== ports.https || found.length === 0 || !found.every(isHere)) continue;
    throw usageError(
      `publication.origin: ${uri} is this server itself`,
      'name the publication server by its addresses, or by a name that points to it',
    );
  }
  if (publication.originAuthority === paths.systemCas) return {};
  return { originAuthorities: await originAuthorities(publication) };
}

export const mirrorSummary = ({ settings }: Desired, done: number): string =>
  [
    done === 0 ? 'Nothing to do: the mirror is as wanted.' : 'The mirror is ready.',
    ...(settings.stopped ? ['  It is stopped: "krillmanager start" starts it.'] : []),
    `  RRDP    ${notificationUri(settings)}`,
    `  rsync   ${repositoryUris(settings).rsync}`,
    '  look    krillmanager status',
    '',
  ].join('\n');
