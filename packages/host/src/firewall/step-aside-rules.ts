import { familyOf, type Ip, type ServedPorts } from '@krillmanager/core';
import { shutOutExpiresSeconds } from './shut-out-rules.ts';

/** A table of its own, so that it is never saved for the next boot. */
const table = 'inet krillmanager_aside';

/** The input of `nft -f -` that admits clients again. */
export const admitClientsRules = `table ${table}\ndelete table ${table}\n`;

/**
 * The input of `nft -f -` that refuses new clients, so that they take their next address at once. Open
 * connections go on. The kernel forgets the ports unless the agent renews them.
 */
export function refuseClientsRules(nodes: readonly Ip[], served: ServedPorts): string {
  // That one has no content, but ACME's challenges, for which no other address is tried.
  const { http: _http, ...refused } = served;
  const ports = [...new Set(Object.values(refused))].map(
    (port) => `${port} timeout ${shutOutExpiresSeconds}s`,
  );
  const exemptions = nodes.map(
    (ip) => `${familyOf(ip) === 'ipv6' ? 'ip6' : 'ip'} saddr ${ip} accept`,
  );
  return `${admitClientsRules}table ${table} {
  set ports {
    type inet_service; flags timeout;
    elements = { ${ports.join(', ')} }
  }
  chain input {
    type filter hook input priority filter - 10; policy accept;
    iifname "lo" accept
    ${exemptions.join('\n    ')}
    tcp dport @ports tcp flags & (syn | ack) == syn reject with tcp reset
  }
}
`;
}
