import { Readable } from 'node:stream';
import { streamProgram, withoutLinks } from '@krillmanager/host';

/** The output of a shell script that reads a brick at a low priority. It starts with the first read. */
export const runListing = (brick: string, script: string, argv: readonly string[]): Readable =>
  Readable.from(
    (async function* () {
      // The child's working directory keeps the view.
      yield* await withoutLinks(brick, async (view) => {
        const lister = streamProgram(['nice', 'sh', '-c', script, 'sh', ...argv], { cwd: view });
        if (lister.pid === undefined) throw (await lister).cause;
        return lister.stdout;
      });
    })(),
  );
