import type { Actions, Agents, Ip, IpFamily, VolumeFiles } from '@krillmanager/core';
import type { Machine } from '../machine/machine.ts';
import type { Lag } from './lag.ts';
import type { MembershipWatch } from './membership-watch.ts';
import type { ImageReload } from './view.ts';

/** Everything that the agent's actions use. */
export interface NodePorts
  extends Pick<Machine, 'swarm' | 'containers' | 'pool' | 'glusterd' | 'mount' | 'brick' | 'names'>,
    Pick<Machine, 'role' | 'storageTls' | 'local' | 'clock' | 'seal' | 'addresses' | 'hasIpv6'> {
  readonly actions: Actions;
  readonly volume: VolumeFiles;
  readonly agents: Pick<Agents, 'status'>;
  /** What NGINX answers on its status port. */
  readonly nginxStatus: () => Promise<string>;
  /** Detects that the cluster removed this node while it was away. */
  readonly membership: MembershipWatch;
  /** The nodes on which another program has Krill's port. */
  readonly withKrillPortTaken: () => readonly Ip[];
  /** How far this node is behind the others; null if it is not. */
  readonly lag: () => Lag | null;
  /** The address family over which a master called to add this server; null if none did. */
  readonly recruitedOver: () => IpFamily | null;
  /** Where the task "images" asks for a reload. */
  readonly imageRepair: () => { reload: ImageReload | null };
  /** The image references of the installed package. */
  readonly images: readonly string[];
  /** The image archive of the installed package, checked against its digest. */
  readonly imageArchive: () => Promise<string>;
}
