import { join } from 'node:path';
import { messageOf, paths, rootOnly } from '@krillmanager/core';
import { timeInName } from '@krillmanager/host';
import { listCas } from '@krillmanager/krill-data';
import { readRoas } from '@krillmanager/roas/read-roas';
import type { Roa } from '@krillmanager/roas/roa';
import { formatRoaCsv } from '@krillmanager/roas/roa-file';
import type { RestorePorts } from './ports.ts';

/**
 * Saves the ROAs that a restore is about to replace. It never throws, because damaged data is a
 * usual reason for a restore.
 * @param restored Krill's data directory in the backup
 */
export async function saveRoas(
  machine: Pick<RestorePorts, 'clock' | 'local' | 'currentData'>,
  restored: string,
  log: (line: string) => void,
): Promise<void> {
  try {
    const data = await machine.currentData();
    const restoredCas = new Set(await listCas(restored));
    const roasByCa = new Map<string, readonly Roa[]>();
    // The backup may have ROAs for them, which the saved file has to remove again.
    const emptyCas: string[] = [];
    for (const ca of await listCas(data)) {
      const roas = await readRoas({ data }, ca).catch((error: unknown) =>
        log(`! ${messageOf(error)}; they are not saved`),
      );
      if (roas?.length) roasByCa.set(ca, roas);
      else if (roas && restoredCas.has(ca)) emptyCas.push(ca);
    }
    if (roasByCa.size === 0) return;
    // A repeated restore must not replace the file of the first one.
    const file = join(paths.backups, `roas-${timeInName(new Date(machine.clock.now()))}.csv`);
    await machine.local.write(
      file,
      formatRoaCsv([...roasByCa.values()].flat(), emptyCas),
      rootOnly,
    );
    log(`The present ROAs are saved. To bring them back: krillmanager roas apply ${file}`);
    const lostCas = [...roasByCa.keys()].filter((ca) => !restoredCas.has(ca));
    if (lostCas.length > 0)
      log(
        `! Before that, create the CAs that the backup lacks, or delete their rows: ${lostCas.join(', ')}`,
      );
  } catch (error) {
    log(`! the present ROAs are not saved: ${messageOf(error)}`);
  }
}
