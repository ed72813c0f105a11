import type { Actions, Agents, Ip, ServerPair, VolumeFiles } from '@krillmanager/core';
import type { Lag } from '@krillmanager/health/lag/lag';
import type { MembershipWatch } from '@krillmanager/health/membership/membership-watch';
import type { Machine } from '@krillmanager/machine/machine';
import type { ImageReload } from './view.ts';

/** The adapters ("ports") through which the reconcile loop observes and changes its node. */
export interface NodePorts
  extends Pick<Machine, 'swarm' | 'containers' | 'pool' | 'glusterd' | 'mount' | 'brick' | 'names'>,
    Pick<Machine, 'role' | 'storageTls' | 'local' | 'clock' | 'seal' | 'addresses' | 'hasIpv6'> {
  /** Records events, and knows which automatic actions the operator has paused. */
  readonly actions: Actions;
  readonly volume: VolumeFiles;
  readonly agents: Pick<Agents, 'status'>;
  /** What NGINX answers on its status port. */
  readonly nginxStatus: () => Promise<string>;
  /** Detects that the cluster removed this node while it was away. */
  readonly membership: MembershipWatch;
  /** The nodes on which another program listens on Krill's TCP port. */
  readonly withKrillPortTaken: () => readonly Ip[];
  /** How far this node is behind the others; null if it is not. */
  readonly lag: () => Lag | null;
  /** The task "images" requests it if an image is corrupt. */
  readonly imageReload: () => ImageReload | null;
  readonly clearImageReload: () => void;
  /** The name of this agent's release. */
  readonly release: () => string;
  /** NGINX's certificate and key from another node; null while this one reads the volume. */
  readonly peerCertificate: () => ServerPair | null;
  /** The image references of the installed package. */
  readonly images: readonly string[];
  /** The image archive of the installed package, checked against its digest. */
  readonly imageArchive: () => Promise<string>;
}
