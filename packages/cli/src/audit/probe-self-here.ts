import { join } from 'node:path';
import { makeDirectory } from '@krillmanager/audit';
import { paths, UserError } from '@krillmanager/core';
import { withWorkDirectory } from '@krillmanager/host';
import { localStore } from '@krillmanager/node/local-store';
import type { Machine } from '@krillmanager/node/machine';
import type { RrdpReader } from '../probe/probe.ts';
import { probeSelf } from '../probe/probe-self.ts';
import { rsyncContainer } from './audit-here.ts';

/** A server need not have rsync, so this takes the image's. It works below /run, because the disk may be full. */
export async function probeSelfHere(
  { local, containers }: Pick<Machine, 'local' | 'containers'>,
  reader: RrdpReader,
): Promise<string | null> {
  const { settings } = await localStore(local).recall();
  if (settings === null) throw new UserError('this server has no settings');
  return withWorkDirectory(paths.run, (work) => {
    const shell = rsyncContainer(containers, join(work, 'fetched'));
    makeDirectory(shell);
    return probeSelf(settings, reader, shell.run);
  });
}
