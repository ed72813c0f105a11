import {
  exitCodes,
  type Ip,
  isIp,
  isShutOut,
  parseIp,
  servingHash,
  statusOfAll,
  UserError,
  usageError,
} from '@krillmanager/core';
import type { Desired, WantedRelease } from '@krillmanager/plan';
import type { Context } from '../run/context.ts';

/** The nodes that `--without` names. @throws UserError (usage) */
export function parseLeftOut(
  text: string | undefined,
  { nodes, self }: Pick<Desired, 'nodes' | 'self'>,
): readonly Ip[] {
  return (text?.split(',') ?? []).map((word) => {
    const address = word.trim();
    const ip = isIp(address) ? parseIp(address) : null;
    if (ip === null || !nodes.includes(ip)) {
      const hint = `give addresses, separated by commas. The nodes are ${nodes.join(', ')}`;
      throw usageError(`--without: "${address}" is not a node of this cluster`, hint);
    }
    if (ip === self)
      throw usageError(`--without: ${ip} is this server`, 'run the command on another manager');
    return ip;
  });
}

/**
 * After a conversion, a node that is left out has only a Krill that cannot read the data.
 * @param written the version of the Krill that wrote the data; null if there is none
 * @throws UserError (usage)
 */
export function refuseConversion(
  without: readonly Ip[],
  written: string | null,
  krillVersion: string,
): void {
  if (without.length === 0 || written === null || written === krillVersion) return;
  throw usageError(
    `no node can be left out, because Krill ${krillVersion} would convert the data of Krill ${written}; nothing was changed`,
    `wait for ${without.join(', ')}, or remove or replace it with "krillmanager init". Or choose a release with Krill ${written}`,
  );
}

/**
 * The services refuse to follow a release while a working node lacks it. That is no fault of the
 * release, and so no reason for a rollback.
 * @returns the error if a node that was left out has returned meanwhile; otherwise null
 */
export async function explainReturn(
  { to, without }: Pick<WantedRelease, 'to' | 'without'>,
  nodes: readonly Ip[],
  { machine }: Context,
): Promise<UserError | null> {
  if (without.length === 0) return null;
  const answers = await statusOfAll(nodes, machine.agents);
  const returned = without.filter(
    (ip) => answers.has(ip) && answers.get(ip)?.release !== to && !isShutOut(ip, answers),
  );
  if (returned.length === 0) return null;
  return new UserError(`${returned.join(', ')} has returned meanwhile, and lacks release ${to}`, {
    hint: 'run the command again, and do not leave it out',
    exitCode: exitCodes.notConverged,
  });
}

/** The other nodes that do not report this release and its services. */
export async function nodesWithout(
  { nodes, self, release, serving }: Desired,
  { machine }: Context,
): Promise<readonly Ip[]> {
  const others = nodes.filter((ip) => ip !== self);
  const answers = await statusOfAll(others, machine.agents);
  const hash = servingHash(serving);
  return others.filter((ip) => {
    const status = answers.get(ip);
    return status?.release !== release.release || status.serving.hash !== hash;
  });
}

export const finishedText = (release: string, leftOut: readonly Ip[]): string =>
  leftOut.length === 0
    ? `All services run with release ${release}.\n`
    : `All services run with release ${release}, except on ${leftOut.join(', ')}.\nAfter a node's return, "krillmanager status" gives the command that upgrades it.\n`;
