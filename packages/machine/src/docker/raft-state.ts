import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type HostFiles, paths, rootOnly } from '@krillmanager/core';
import { runCommand, systemctl } from '@krillmanager/host';
import { dockerUnit } from './docker-unit.ts';

const unit = 'docker.service';
/** Raft panics if the leader remembers entries of this node that it lacks, or has in another form. */
const panic = 'tocommit.* is out of range|conflict with committed entry';

const rootRecord = `${paths.local}/docker-root`;

/**
 * Where dockerd keeps the Swarm's state. A crashed dockerd cannot be asked, and its data root may
 * come from a drop-in of its unit, from /etc/default/docker or from any configuration file.
 */
export async function swarmDirectory(files: Pick<HostFiles, 'read'>): Promise<string> {
  const storedRoot = await files.read(rootRecord);
  if (storedRoot?.startsWith('/')) return join(storedRoot, 'swarm');
  const configuration = JSON.parse((await files.read(paths.dockerConfiguration))?.trim() || '{}');
  return join(configuration['data-root'] ?? '/var/lib/docker', 'swarm');
}

/** The Swarm's state in this server's dockerd. */
export const raftState = (files: Pick<HostFiles, 'read' | 'write'>) => ({
  /** @param root the data root that a running dockerd names */
  saveRoot: async (root: string): Promise<void> => {
    if ((await files.read(rootRecord)) !== root) await files.write(rootRecord, root, rootOnly);
  },
  /** Whether dockerd has crashed because its Raft log does not match the leader's. */
  hasCrashed: async (): Promise<boolean> => {
    const { stdout: id } = await runCommand(
      systemctl('show', '--value', '--property=InvocationID', unit),
    );
    const lastRunFilter = `_SYSTEMD_INVOCATION_ID=${id.trim()}`;
    const argv = ['journalctl', '--quiet', `--grep=${panic}`, lastRunFilter] as const;
    const { stdout } = await runCommand(argv, { accept: [1] });
    return stdout.trim() !== '';
  },
  /** @param isDiscarded dockerd starts outside of any Swarm. Containers and images stay */
  restart: async (isDiscarded: boolean): Promise<void> => {
    const stateDirectory = await swarmDirectory(files);
    const { stop, start } = dockerUnit();
    await stop();
    if (isDiscarded) await rm(stateDirectory, { recursive: true, force: true });
    await start();
  },
});
