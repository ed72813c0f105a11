import { PassThrough, type Readable } from 'node:stream';
import { onVolume, paths } from '@krillmanager/core';
import { withoutLinks } from '@krillmanager/host';
import { writeExport } from '@krillmanager/krill-data';
import { holdKrill } from '@krillmanager/krill-locks/hold-krill';

/** Exports the data of a Krill that does not run, and keeps it from starting meanwhile. */
export async function exportAtRest(volume: string = paths.volume): Promise<Readable> {
  const locks = await holdKrill(0, volume);
  const freeze = async () => ({ release: () => !locks.lost.aborted });
  const output = new PassThrough();
  void withoutLinks(volume, (view) => writeExport(`${view}/${onVolume.krillData}`, freeze, output))
    .then(
      () => output.end(),
      (error: Error) => output.destroy(error),
    )
    .finally(() => locks.release());
  return output;
}
