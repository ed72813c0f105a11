import { join } from 'node:path';
import type { Machine } from '@krillmanager/agent/machine/machine';
import { notificationName, paths, UserError } from '@krillmanager/core';
import { localStore, servedBelow, withWorkDirectory } from '@krillmanager/host';
import { probeSelf } from '../follow/probe-self.ts';
import { makeDirectory } from '../shell.ts';
import { followerContainer, rsyncContainer } from './audit-here.ts';

/** A server need not have rsync or rpki-client, so this takes those of the images. */
export async function probeSelfHere({ local, containers }: Pick<Machine, 'local' | 'containers'>) {
  const { settings } = await localStore(local).recall();
  if (settings === null) throw new UserError('this server has no settings');
  return withWorkDirectory(paths.run, (work) => {
    const shell = rsyncContainer(containers, join(work, 'fetched'));
    makeDirectory(shell);
    return probeSelf(settings, {
      address: '127.0.0.1',
      served: () => servedBelow(paths.publish).rrdp(notificationName(settings)),
      validator: followerContainer(containers, paths.probeCache),
      rsync: shell.run,
    });
  });
}
