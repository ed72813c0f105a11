import { join } from 'node:path';
import type { ClusterSettings, Containers, HoldReview } from '@krillmanager/core';
import { notificationName, paths } from '@krillmanager/core';
import { servedBelow, viewWithoutLinks, withWorkDirectory } from '@krillmanager/host';
import { probeSelf } from '../follow/probe-self.ts';
import { reviewHold } from '../hold/review-hold.ts';
import { makeDirectory } from '../shell.ts';
import { auditHere } from './audit-here.ts';
import { rrdpProbeContainer, rsyncContainer } from './containers.ts';
import { readReviewInput } from './review-input.ts';

/**
 * Connects three checks to this server's real paths and containers: the audit of Krill's CAs, the
 * review of a held update, and the probe of this node's RRDP and rsync. Simulated clusters replace
 * them.
 */
export const auditAdapters = (containers: Pick<Containers, 'runOnce'>) => ({
  auditCas: auditHere(containers),

  /**
   * Finds what routers would lose by an update that this node holds back for removing too much.
   * @param asksParents whether to fetch certificates from the repositories of the parent CAs
   */
  reviewHeld: (settings: ClusterSettings, asksParents: boolean): Promise<HoldReview> =>
    withWorkDirectory(paths.state, async (workDirectory) => {
      // Krill or krillsync could plant a symlink, so root reads through `nosymfollow` mounts.
      const volume = await viewWithoutLinks(paths.volume);
      const publish = await viewWithoutLinks(paths.publish);
      return reviewHold({
        ...(await readReviewInput(settings, { volume, publish })),
        shell: asksParents ? rsyncContainer(containers, join(workDirectory, 'fetched')) : null,
      });
    }),

  probeSelf: (settings: ClusterSettings) =>
    withWorkDirectory(paths.run, (workDirectory) => {
      const shell = rsyncContainer(containers, join(workDirectory, 'fetched'));
      makeDirectory(shell);
      return probeSelf(settings, {
        address: '127.0.0.1',
        served: () => servedBelow(paths.publish).rrdp(notificationName(settings)),
        validator: rrdpProbeContainer(containers, paths.probeCache),
        rsync: shell.run,
      });
    }),
});

export type AuditAdapters = ReturnType<typeof auditAdapters>;
