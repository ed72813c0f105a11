import { join } from 'node:path';
import type { Machine } from '@krillmanager/agent/machine/machine';
import { type HoldReview, onVolume, paths, repositoryUris, UserError } from '@krillmanager/core';
import { localStore, readSnapshotPath, withWorkDirectory } from '@krillmanager/host';
import { reviewHold } from '../review-hold.ts';
import { rsyncContainer } from './audit-here.ts';

/** Compares what this server serves with what Krill has published last. */
export async function reviewHoldHere(
  { local, containers, clock }: Pick<Machine, 'local' | 'containers' | 'clock'>,
  asksParents: boolean,
): Promise<HoldReview> {
  const { settings } = await localStore(local).recall();
  if (settings === null) throw new UserError('this server is not a member of a cluster');
  const data = join(paths.volume, onVolume.krillData);
  return withWorkDirectory(paths.state, async (work) =>
    reviewHold({
      served: await readSnapshotPath(join(paths.publish, 'rrdp')),
      offered: await readSnapshotPath(join(data, 'repo/rrdp')),
      data,
      uri: repositoryUris(settings).rsync,
      limits: settings.hold,
      shell: asksParents ? rsyncContainer(containers, join(work, 'fetched')) : null,
      nowMs: clock.now(),
    }),
  );
}
