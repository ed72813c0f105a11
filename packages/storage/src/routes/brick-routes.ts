import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type FileRepair, type Ip, type Listing, minuteMs } from '@krillmanager/core';
import { loadSettings, type Route } from '@krillmanager/host';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';
import type { Jobs } from '@krillmanager/tasks';
import { askForDamage } from '../brick/ask-for-damage.ts';
import { uuidOf } from '../brick/brick-layout.ts';
import { refusedFiles } from '../brick/failed-writes.ts';
import { type ListingScope, listBrick } from '../brick/list-brick.ts';
import { hasContentCheck } from '../brick/name-kinds.ts';
import { parseFiles } from '../brick/parse-listing.ts';
import { gfidOf } from '../compare/resolve-split-brain.ts';
import { findDamagedFilesJob, linkRestoredJob, unlinkRestoredJob } from '../jobs.ts';
import { survivorPorts } from '../survivors/running-bricks.ts';

/** The routes on the cluster port for a comparison or a restore on another node. */
export const brickRoutes = (jobs: Jobs): Readonly<Record<string, Route>> => ({
  '/brick-files': async (query, response, signal) => {
    const listing = listBrick('files', {
      ...(query.has('only') && { only: query.getAll('only') }),
      ...(query.has('share') && { share: Number(query.get('share')) }),
    });
    response.writeHead(200).flushHeaders();
    await pipeline(listing, response, { signal });
  },
  'POST /damaged-files': async (_query, response) => {
    const filePaths = (await readNames(response.req)).filter(hasContentCheck);
    const damagedPaths = filePaths.length > 0 ? await jobs.run(findDamagedFilesJob, filePaths) : [];
    response.end(JSON.stringify(damagedPaths));
  },
  '/link-restored': async (_query, response) =>
    void response.end(JSON.stringify(await jobs.run(linkRestoredJob, undefined))),
  '/unlink-restored': async (_query, response) => {
    await jobs.run(unlinkRestoredJob, undefined);
    response.end();
  },
});

/** Enough to link a million files. */
const linkTimeoutMs = 5 * minuteMs;

/** The bricks of all nodes, each on its own disk. */
export function clusterBricks(
  machine: Parameters<typeof survivorPorts>[0] & { readonly jobs: Jobs },
) {
  const isHere = (node: Ip): boolean => machine.addresses().includes(node);
  const ask = (node: Ip, path: string, answerMs = minuteMs) =>
    requestNode(machine)(node, path, answerMs);
  return {
    list: async (node: Ip, scope: ListingScope = {}): Promise<Listing> => {
      const query = new URLSearchParams(
        scope.only?.map((path): [string, string] => ['only', path]),
      );
      if (scope.share !== undefined) query.set('share', String(scope.share));
      return parseFiles(
        isHere(node) ? listBrick('files', scope) : await ask(node, `/brick-files?${query}`),
      );
    },
    refused: refusedFiles,
    findDamaged: (node: Ip, filePaths: readonly string[]) => askForDamage(machine, node, filePaths),
    replaceFile: async ({ node, path, right, source, wrong }: FileRepair): Promise<void> => {
      if (wrong !== null) {
        const wanted = { gfid: uuidOf(gfidOf(right)), isDirectory: false };
        const isForArbiter = node === (await loadSettings(machine.local)).storage.arbiter;
        const replacements = [{ path, found: uuidOf(gfidOf(wrong)), wanted }];
        await survivorPorts(machine).change(node, { replacements, source, isForArbiter });
      }
      // `refusedFiles` looks the name up, which heals it if it is missing. The client caches names for a second.
      for (let attempt = 0; attempt < 2; attempt += 1) {
        await pause(1100);
        await refusedFiles([path]);
      }
    },
    link: async (node: Ip): Promise<readonly string[]> =>
      isHere(node)
        ? machine.jobs.run(linkRestoredJob, undefined)
        : JSON.parse(await text(await ask(node, '/link-restored', linkTimeoutMs))),
    unlink: async (node: Ip): Promise<void> => {
      if (isHere(node)) return machine.jobs.run(unlinkRestoredJob, undefined);
      (await ask(node, '/unlink-restored', linkTimeoutMs)).resume();
    },
  };
}
