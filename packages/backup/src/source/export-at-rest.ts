import { PassThrough, type Readable } from 'node:stream';
import { onVolume, paths } from '@krillmanager/core';
import { withoutLinks } from '@krillmanager/host';
import { writeExport } from '@krillmanager/krill-data';
import { holdKrill } from '@krillmanager/krill-locks/hold-krill';

/** Exports the data of a Krill that does not run, and keeps it from starting meanwhile. */
export async function exportAtRest(volume: string = paths.volume): Promise<Readable> {
  const held = await holdKrill(0, volume);
  const freeze = async () => ({ release: () => !held.lost.aborted });
  const copy = new PassThrough();
  void withoutLinks(volume, (view) => writeExport(`${view}/${onVolume.krillData}`, freeze, copy))
    .then(
      () => copy.end(),
      (error: Error) => copy.destroy(error),
    )
    .finally(() => held.release());
  return copy;
}
