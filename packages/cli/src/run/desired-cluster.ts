import { randomUUID } from 'node:crypto';
import { type ClusterSettings, servingSpec } from '@krillmanager/core';
import { type InstalledRelease, templateRenderer } from '@krillmanager/host';
import { type Desired, managerCountFor, volumeFor } from '@krillmanager/plan';

type GivenFiles = 'adminToken' | 'krillSecrets' | 'certificate' | 'acmeFiles';

/** The cluster that has these settings, in this server's release. */
export function desiredCluster(
  requested: Omit<ClusterSettings, 'release'>,
  release: InstalledRelease,
  inputs: Pick<Desired, 'self' | 'slaveTimeoutSeconds' | GivenFiles>,
): Desired {
  const settings: ClusterSettings = { ...requested, release: release.release };
  const { nodes, storage } = settings;
  return {
    ...inputs,
    nodes,
    settings,
    newClusterId: randomUUID(),
    volume: volumeFor(nodes, storage),
    release,
    serving: servingSpec(settings, release, templateRenderer(release.templates)),
    managers: managerCountFor(settings, nodes.length),
  };
}
