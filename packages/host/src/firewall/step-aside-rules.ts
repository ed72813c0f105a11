import { familyOf, type Ip, type ServedPorts } from '@krillmanager/core';
import { deletionRules, refusalRules } from './refusal-rules.ts';
import { shutOutExpiresSeconds } from './shut-out-rules.ts';

/** A table of its own, so that it is never saved for the next boot. */
const table = 'inet krillmanager_aside';

/** The input of `nft -f -` that admits clients again. */
export const admitClientsRules = deletionRules(table);

/**
 * Refuses clients, so that they take their next address at once. It also resets open connections,
 * which a CDN would reuse for an hour. The agent has to renew it.
 */
export function refuseClientsRules(nodes: readonly Ip[], served: ServedPorts): string {
  // The HTTP port stays open. It serves only ACME challenges, for which a validator tries no other address.
  const { http: _http, ...refusedPorts } = served;
  const ports = [...new Set(Object.values(refusedPorts))];
  const exemptions = nodes.map(
    (ip) => `${familyOf(ip) === 'ipv6' ? 'ip6' : 'ip'} saddr ${ip} accept`,
  );
  return refusalRules(table, ports, shutOutExpiresSeconds, ['iifname "lo" accept', ...exemptions]);
}
