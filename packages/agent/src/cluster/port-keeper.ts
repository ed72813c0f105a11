import { clusterPort, type Ip, isFresh, onVolume } from '@krillmanager/core';
import {
  type ClusterPort,
  dial,
  openClusterPort,
} from '@krillmanager/peers/cluster-port/cluster-port';
import {
  type Identity,
  type IdentityPorts,
  isGood,
  keepIdentity,
  readIdentity,
} from '@krillmanager/peers/cluster-port/identity';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import type { View } from '../reconcile/view.ts';

/** A good certificate is checked again after this time; a missing one at every check. */
const identityEveryMs = 600_000;

type PortOptions = Omit<Parameters<typeof openClusterPort>[0], 'self' | 'port' | 'identity'>;

/** Keeps port 9654 open, and renews the certificate that this agent presents to the others. */
export function portKeeper(ports: IdentityPorts) {
  const contextOf = keptContext();
  let server: ClusterPort | null = null;
  let identity: Identity | null = null;
  /** When the identity was last found to be good; milliseconds since the epoch. */
  let identityValidAt = Number.NEGATIVE_INFINITY;
  let filesHash = '';

  /** The identity is this agent's key and certificate, with the cluster's TLS CA. Renewal needs the volume. */
  const renew = async ({ volume, files }: View, ownIp: Ip): Promise<void> => {
    const { local, clock } = ports;
    // NGINX's files include the cluster's TLS CA, so a new hash means that it may have been replaced.
    if (files.hash !== filesHash)
      [filesHash, identityValidAt] = [files.hash, Number.NEGATIVE_INFINITY];
    if (isFresh(clock.now() - identityValidAt, identityEveryMs)) return;
    const oldIdentity = identity;
    const newIdentity =
      volume === null ? await readIdentity(local) : await keepIdentity(ports, ownIp);
    identity = newIdentity;
    if (newIdentity === null) return;
    const hasCurrentCa =
      volume === null || newIdentity.tlsCa === (await ports.volume.read(onVolume.tlsCa));
    if (hasCurrentCa && isGood(newIdentity, ownIp, clock.now())) identityValidAt = clock.now();
    const hasIdentityChanged =
      newIdentity.certificate !== oldIdentity?.certificate ||
      newIdentity.tlsCa !== oldIdentity.tlsCa;
    if (hasIdentityChanged) server?.setIdentity(newIdentity);
  };

  return {
    /** @returns how to connect to another agent; null while this node has no certificate */
    keepOpen: async (view: View, self: Ip, options: PortOptions) => {
      await renew(view, self);
      if (identity === null) return null;
      const ownEnd = { self, port: clusterPort, identity };
      server ??= await openClusterPort({ ...options, ...ownEnd });
      return (peer: Ip) =>
        dial({ ...ownEnd, peer, identity: identity ?? ownEnd.identity }, contextOf);
    },
    close: (): void => {
      server?.close();
      server = null;
      identity = null;
      identityValidAt = Number.NEGATIVE_INFINITY;
    },
  };
}
