/**
 * Preflight checks for mutual TLS between the GlusterFS daemons. Each returns its errors, if any.
 *
 * Terms:
 * - Trust list: the certificates that GlusterFS accepts. Members read it from the shared volume.
 * - Newcomer: a configured server that is in no cluster yet.
 * - Switch: turning TLS on for a volume that is in use. All nodes do it together, and for good.
 * - Facts: the report of a server's agent. A server without facts is unreachable.
 */

import { finding, hostName, type Ip, type UserError } from '@krillmanager/core';
import { wantedBricks } from '../plans/bricks.ts';
import {
  isVolumeInUse,
  newcomers,
  reachableNodes,
  usesTls,
  wantsSwitch,
} from '../plans/plan-storage-tls.ts';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';

/**
 * Refuses to give a majority of the bricks to newcomers while a member is down. That member
 * would need the new trust list to mount the volume, but can read it only from the volume.
 */
export function checkLockedOut(observed: Observed, desired: Desired): readonly UserError[] {
  if (!usesTls(observed, desired) || isVolumeUnreadable(observed)) return [];
  const bricks = wantedBricks(observed, desired);
  const newHosts = newcomers(observed, desired).map(hostName);
  const newBricks = bricks.filter(({ host }) => newHosts.includes(host));
  const isMajorityNew = newBricks.length > bricks.length / 2;
  if (!isMajorityNew) return [];
  return desired.nodes
    .filter((ip) => !observed.facts.has(ip) && observed.contents?.members.has(ip))
    .flatMap((ip) =>
      finding(
        `${ip} does not answer, and would not trust the new servers that get a majority of the bricks`,
        {
          hint: 'start it first, or remove it from the list and add it again later',
        },
      ),
    );
}

/** Refuses to turn TLS off, and checks that each server that begins to use TLS is able to. */
export function checkStorageTls(observed: Observed, desired: Desired): readonly UserError[] {
  const hasTlsVolume = isVolumeInUse(observed) && usesTls(observed, desired);
  if (hasTlsVolume && desired.settings.storage.tls === false) {
    return finding('storage.tls is false, but the volume has TLS', {
      hint: 'it cannot be switched off: remove the key',
    });
  }
  return nodesStartingTls(observed, desired).flatMap((ip) =>
    checkTlsReadiness(ip, observed, desired),
  );
}

function nodesStartingTls(observed: Observed, desired: Desired): readonly Ip[] {
  if (wantsSwitch(observed, desired)) return desired.nodes;
  const createsTlsVolume = !isVolumeInUse(observed) && (desired.settings.storage.tls ?? true);
  if (createsTlsVolume) return reachableNodes(observed, desired.nodes);
  return usesTls(observed, desired) ? newcomers(observed, desired) : [];
}

function checkTlsReadiness(ip: Ip, observed: Observed, { self }: Desired): readonly UserError[] {
  const facts = observed.facts.get(ip);
  if (facts === undefined) {
    return finding(`${ip} does not answer, and all nodes have to change to TLS together`, {
      hint: 'start it, or remove it from the cluster before you set storage.tls',
    });
  }
  if (facts.hasOwnGlusterTls) {
    return finding(`GlusterFS on ${ip} has certificates that are not from Krill Manager`, {
      hint: 'move glusterfs.* out of /usr/lib/ssl and /etc/ssl there, and run "systemctl restart krillmanager-agent". To use them instead, set storage.tls to false',
    });
  }
  if (!facts.storageTls) return [];
  const hasKey = facts.storageTls.certificate !== null;
  // This server creates its key when the plan runs.
  if (hasKey || ip === self) return [];
  return finding(`${ip} has no key for GlusterFS`, {
    hint: 'see "journalctl -u krillmanager-agent" there',
  });
}
