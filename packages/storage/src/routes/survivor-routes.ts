import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { oneAtATime, paths } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import { readNames } from '@krillmanager/peers/cluster-port/request-node';
import type { Jobs } from '@krillmanager/tasks';
import { listBrick, requireOnVolume } from '../brick/list-brick.ts';
import { packEntries } from '../brick/rewrite/replace-entries.ts';
import { replaceOnBrickJob } from '../jobs.ts';
import { changeBrick } from '../survivors/change-brick.ts';

/** The routes on the cluster port with which another node repairs this brick while one is absent. */
export function survivorRoutes(
  jobs: Jobs,
  stopKrill: () => Promise<void>,
): Readonly<Record<string, Route>> {
  // Without the cluster's lock, two nodes may repair at once. Their changes would share one staging directory.
  const enqueueChange = oneAtATime();
  return {
    '/brick-tree': async (query, response, signal) => {
      response.writeHead(200).flushHeaders();
      const listing = listBrick(query.has('directories') ? 'directories' : 'tree');
      await pipeline(listing, response, { signal });
    },
    'POST /brick-entries': async (_query, response, signal) => {
      const entryPaths = await readNames(response.req);
      entryPaths.forEach(requireOnVolume);
      const archive = packEntries(entryPaths, paths.brick);
      await pipeline(archive, response, { signal }).finally(() => archive.destroy());
    },
    'POST /change-brick': async (_query, response) => {
      const request = await json(response.req);
      await enqueueChange(() =>
        changeBrick(request, (order) => jobs.run(replaceOnBrickJob, order)),
      );
      response.end();
    },
    'POST /stop-krill': async (_query, response) => {
      await stopKrill();
      response.end();
    },
  };
}
