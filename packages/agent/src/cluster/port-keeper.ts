import { type Ip, isFresh, onVolume } from '@krillmanager/core';
import {
  type Identity,
  type IdentityPorts,
  isGood,
  keepIdentity,
  readIdentity,
} from '@krillmanager/peers/cluster-port/identity';
import type { View } from '../reconcile/view.ts';

/** A good certificate is checked again after this time; a missing one at every check. */
const identityEveryMs = 600_000;

/**
 * Keeps the key and the certificates that this agent presents to the others.
 * @param onChange gets each identity that differs from the one before
 */
export function identityKeeper(ports: IdentityPorts, onChange: (identity: Identity) => void) {
  let identity: Identity | null = null;
  /** When the identity was last found to be good; milliseconds since the epoch. */
  let identityGoodAt = Number.NEGATIVE_INFINITY;
  let filesHash = '';

  const renew = async ({ volume, files }: View, own: Ip): Promise<void> => {
    const { local, clock } = ports;
    // NGINX's files have the authority, so they show at no cost that it may have been replaced.
    if (files.hash !== filesHash)
      [filesHash, identityGoodAt] = [files.hash, Number.NEGATIVE_INFINITY];
    if (isFresh(clock.now() - identityGoodAt, identityEveryMs)) return;
    const oldIdentity = identity;
    const newIdentity =
      volume === null ? await readIdentity(local) : await keepIdentity(ports, own);
    identity = newIdentity;
    if (newIdentity === null) return;
    const isPresent =
      volume === null || newIdentity.authority === (await ports.volume.read(onVolume.authority));
    if (isPresent && isGood(newIdentity, own, clock.now())) identityGoodAt = clock.now();
    const isNew =
      newIdentity.certificate !== oldIdentity?.certificate ||
      newIdentity.authority !== oldIdentity.authority;
    if (isNew) onChange(newIdentity);
  };

  return {
    renew,
    current: (): Identity | null => identity,
    forget: (): void => {
      identity = null;
      identityGoodAt = Number.NEGATIVE_INFINITY;
    },
  };
}
