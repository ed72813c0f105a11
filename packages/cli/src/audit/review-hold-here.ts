import { join } from 'node:path';
import { reviewHold } from '@krillmanager/audit';
import { type HoldReview, onVolume, paths, repositoryUris, UserError } from '@krillmanager/core';
import { readSnapshotPath, withWorkDirectory } from '@krillmanager/host';
import { localStore } from '@krillmanager/node/local-store';
import type { Machine } from '@krillmanager/node/machine';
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
