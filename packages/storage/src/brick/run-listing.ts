import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { withoutLinks } from '@krillmanager/host';

/** A change reaches all bricks within this time. So two listings this far apart show what lasts. */
export const settleMs = 2000;

/** The output of a shell script that reads a brick at a low priority. It starts with the first read. */
export const runListing = (brick: string, script: string, argv: readonly string[]): Readable =>
  Readable.from(
    (async function* () {
      // The child's working directory keeps the view.
      yield* await withoutLinks(brick, async (view) => {
        const lister = spawn('nice', ['sh', '-c', script, 'sh', ...argv], {
          cwd: view,
          stdio: ['ignore', 'pipe', 'ignore'],
        });
        await once(lister, 'spawn');
        return lister.stdout;
      });
    })(),
  );
