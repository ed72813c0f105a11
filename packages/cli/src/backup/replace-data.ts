import { join } from 'node:path';
import { holdKrill, type Machine } from '@krillmanager/agent';
import { onVolume, readableToAll } from '@krillmanager/core';
import { readText } from '@krillmanager/host';
import { filesBelow } from './backup-list.ts';
import { krillsSecret } from './put-data.ts';

/** Krill needs up to 30 s to end, and a lost host keeps its locks for some seconds. */
const endsWithinMs = 60_000;

interface Replacement {
  /** A directory with the files of a test bed's trust anchor. */
  readonly trustAnchor: string;
  /** Called when Krill has stopped, before its data is replaced. */
  readonly stopped: () => Promise<void>;
}

/**
 * Puts the restored data in the place of Krill's data, which stays beside it. Krill does not run
 * afterwards. `init`, `start` and `restart` start it, also if this was interrupted.
 * @returns where the former data is on the volume; null if there was none
 */
export async function replaceData(
  { swarm, files }: Pick<Machine, 'swarm' | 'files'>,
  { trustAnchor, stopped }: Replacement,
  now: Date,
): Promise<string | null> {
  await swarm.removeService('krill');
  const held = await holdKrill(endsWithinMs);
  try {
    // Without the sentinel, Krill's directories count as not prepared, so the next plan completes
    // them: with a certificate of this cluster, and the directories that Krill publishes to.
    await files.remove(onVolume.krillSentinel);
    await stopped();
    const before = await moveAside(files, now);
    held.lost.throwIfAborted();
    await files.rename(onVolume.krillRestored, 'data');
    for (const name of await filesBelow(trustAnchor).catch(() => [])) {
      const text = await readText(join(trustAnchor, name));
      await files.write(`${onVolume.trustAnchor}/${name}`, text, readableToAll);
    }
    await files.write(onVolume.krillState, JSON.stringify({ state: 'initialised' }), krillsSecret);
    return before;
  } finally {
    await held.release();
  }
}

/** All data that was replaced and is still on the volume, also by commands that were interrupted. */
export const formerData = async (files: Pick<Machine['files'], 'list'>) =>
  (await files.list(onVolume.krill))
    .filter((name) => /^data-\d/.test(name))
    .map((name) => `${onVolume.krill}/${name}`);

/** What a Krill that never ran has. */
const preparedOnly: readonly string[] = ['repo', 'ssl', '.locks'];

async function moveAside(files: Machine['files'], now: Date): Promise<string | null> {
  if ((await files.list(onVolume.krillData)).every((name) => preparedOnly.includes(name))) {
    await files.remove(onVolume.krillData);
    return null;
  }
  const name = `data-${now.toISOString().replace(/[-:]|\.\d+/g, '')}`;
  await files.rename(onVolume.krillData, name);
  return `${onVolume.krill}/${name}`;
}
