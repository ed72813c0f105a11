import { unmappedNetwork } from '../base/ip.ts';
import { limits } from './limits.ts';
import type { AccessSettings } from './settings.ts';
import { everywhere } from './values.ts';

/** Networks that may read a node's status, in addition to the nodes. IPv4-mapped IPv6 is converted to IPv4. */
export const knownNetworks = (access: Pick<AccessSettings, 'balancers' | 'monitoring'>) =>
  [...access.balancers, ...access.monitoring].map(unmappedNetwork);

/** Who may do what, for NGINX. */
export const servingAccess = (access: Pick<AccessSettings, 'krill' | 'balancers'>) => ({
  /** Null: everyone may use Krill. */
  krill: everywhere.every((network) => access.krill.includes(network)) ? null : access.krill,
  balancers: access.balancers,
  /** The number of simultaneous requests from one address. */
  requestsPerAddress: limits.requestsPerAddress,
});
