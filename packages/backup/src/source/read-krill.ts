import { Readable } from 'node:stream';
import type { BrickReport, Ip, Ports } from '@krillmanager/core';
import {
  type ClusterSettings,
  messageOf,
  type ReplicaState,
  replicaState,
  statusOfAll,
  UserError,
} from '@krillmanager/core';
import type { JobContext } from '@krillmanager/tasks';
import type { BackupAdapters, KrillSource } from '../adapters.ts';
import { GapInData } from '../archive/make-backup.ts';
import { findKrill } from './find-krill.ts';
import { postponedMessage, type SourceOptions } from './source-options.ts';

export interface SourceMachine
  extends Pick<Ports, 'agents' | 'clock' | 'local' | 'mount'>,
    Pick<BackupAdapters, 'backupSource' | 'localBackupSource'> {
  readonly addresses: () => readonly Ip[];
  readonly brick: { readonly report: () => Promise<BrickReport | null> };
}

/**
 * Gives Krill's data to `use`, from the best source. This server's brick is quick, and needs no quorum.
 * If it is not good, the data comes from Krill's supervisor, or from the volume.
 */
export async function readKrill<T>(
  context: JobContext<SourceMachine>,
  settings: ClusterSettings,
  use: (source: KrillSource) => Promise<T>,
  { isBrickOnly }: SourceOptions = {},
): Promise<T> {
  const { machine, log } = context;
  const self = settings.nodes.find((ip) => machine.addresses().includes(ip));
  const hasData = self !== undefined && self !== settings.storage.arbiter;
  const askNodes = () => statusOfAll(settings.nodes, machine.agents);
  const readReplicaState = async (): Promise<ReplicaState | null> =>
    hasData ? replicaState(self, await askNodes()) : null;
  const state = await readReplicaState();
  if (state === 'good') {
    log("Copying Krill's data (from this server's brick) …");
    const { krill, ...others } = await machine.localBackupSource();
    const checkedExport = async function* () {
      yield* krill;
      if ((await readReplicaState()) !== 'good')
        throw new Error(
          isBrickOnly ? postponedMessage : 'this brick has missed a change meanwhile',
        );
    };
    try {
      return await use({ krill: Readable.from(checkedExport()), ...others });
    } catch (error) {
      if (isBrickOnly) throw error;
      // An export from Krill would have the same data, and the same disk for the archive.
      if (error instanceof UserError && error.hint !== undefined && !(error instanceof GapInData))
        throw error;
      log(`! ${messageOf(error)}`);
    }
  }
  if (isBrickOnly) throw new Error(postponedMessage);
  const answers = await askNodes();
  const goodNodes = settings.nodes.filter(
    (ip) => ip !== self && ip !== settings.storage.arbiter && replicaState(ip, answers) === 'good',
  );
  if ((await machine.mount.state()).answering) {
    const krill = await findKrill(settings, machine, log);
    log(`Copying Krill's data (${describeSource(krill)}) …`);
    return use(await machine.backupSource(krill, goodNodes[0]));
  }
  if (state === 'unknown' && (await machine.brick.report())?.complete) {
    log(
      "! The volume cannot be read. This server's brick was complete, but it may lack the last changes.",
    );
    // Such a brick may have missed single files, and there is no better source.
    return use({ ...(await machine.localBackupSource()), allowsGaps: true });
  }
  throw new UserError('the volume cannot be read here, and this server has no good brick', {
    hint:
      goodNodes.length > 0
        ? `run the command on ${goodNodes.join(' or ')}`
        : 'see "krillmanager status"',
  });
}

export const describeSource = (krill: string | null): string =>
  krill === null ? 'Krill does not run' : `from Krill on ${krill}`;
