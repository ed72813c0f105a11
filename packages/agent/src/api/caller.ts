import type { Ip } from '@krillmanager/core';
import { isIp, parseIp, unmapped } from '@krillmanager/core';

export interface Caller {
  /** The address as the socket reports it. */
  readonly address: string | undefined;
  /** The id of the cluster that the caller claims to belong to. */
  readonly cluster: string | undefined;
}

export function addressOf(caller: Caller): Ip | null {
  const address = caller.address?.replace(/%.*$/, '') ?? '';
  return isIp(address) ? unmapped(parseIp(address)) : null;
}
