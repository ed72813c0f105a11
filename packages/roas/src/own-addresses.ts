// Warns of ROAs that cover the repository's own address. If such a ROA is wrong, validators cannot fetch its repair.
import { type ClusterSettings, isIp, isLoopback, parseIp, prefixBits } from '@krillmanager/core';
import type { RoaPayload } from '@krillmanager/krill-api';
import type { RoaStep } from './plan-roas.ts';
import type { Resolve } from './ports.ts';
import { roaText } from './roa.ts';

interface Repository extends Pick<ClusterSettings, 'nodes'> {
  readonly domains: Pick<ClusterSettings['domains'], 'rrdp' | 'rsync'>;
}

const risk = 'If that route becomes invalid, validators cannot fetch the repair';
const advice = 'see docs/best-practice.md';

export async function findOwnAddresses(
  roas: readonly RoaPayload[],
  repository: Repository,
  resolve: Resolve,
): Promise<readonly string[]> {
  const { covering, unchecked } = await findCovering(roas, repository, resolve);
  const notes = covering.map(
    ({ roa, addresses }) =>
      `the repository publishes the ROA ${roa}, which covers its own address ${addresses}. ${risk}: ${advice}`,
  );
  return [...new Set(notes), ...unchecked];
}

/** For `roas apply`. @param steps those of the CAs that publish here */
export async function warnOfOwnAddresses(
  steps: readonly Pick<RoaStep, 'added' | 'removed'>[],
  repository: Repository,
  resolve: Resolve,
): Promise<readonly string[]> {
  const changed = steps.flatMap(({ added, removed }) => [...added, ...removed]);
  const { covering, unchecked } = await findCovering(changed, repository, resolve);
  const notes = covering.map(
    ({ roa, addresses }) =>
      `the change of ${roa} affects the repository's own address ${addresses}. ${risk}`,
  );
  return [...new Set(notes), ...unchecked];
}

/** The own addresses are those of the domains, and those of the nodes, which a CDN or a mirror has to reach. */
async function findCovering(
  roas: readonly RoaPayload[],
  { domains, nodes }: Repository,
  resolve: Resolve,
) {
  const ownAddresses = new Map<string, string>(nodes.map((ip) => [prefixBits(ip), ip]));
  const unchecked: string[] = [];
  for (const name of roas.length === 0 ? [] : new Set([domains.rrdp, domains.rsync])) {
    const publicIps = (await resolve(name).catch(() => [])).filter(
      (ip) => isIp(ip) && !isLoopback(parseIp(ip)),
    );
    if (publicIps.length === 0)
      unchecked.push(notChecked(`this server finds no public address for ${name}`));
    for (const ip of publicIps) ownAddresses.set(prefixBits(ip), ip);
  }
  const covering = roas.flatMap((roa) => {
    const prefix = prefixBits(roa.prefix);
    const coveredIps = [...ownAddresses].flatMap(([bits, ip]) =>
      bits.startsWith(prefix) ? [ip] : [],
    );
    return coveredIps.length === 0 ? [] : [{ roa: roaText(roa), addresses: coveredIps.join(', ') }];
  });
  return { covering, unchecked };
}

export const notChecked = (why: string): string =>
  `whether a ROA covers the repository's own address is not checked: ${why}`;
