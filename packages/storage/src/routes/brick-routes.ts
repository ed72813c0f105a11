import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Ip, type Listing, minuteMs } from '@krillmanager/core';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import type { Route } from '@krillmanager/peers/cluster-port/cluster-port';
import type { Jobs } from '@krillmanager/tasks';
import { askBrickNode } from '../brick/ask-brick-node.ts';
import {
  type ListingScope,
  listBrick,
  parseListing,
  replaceFromOthers,
} from '../brick/brick-files.ts';
import { refusedFiles } from '../brick/failed-writes.ts';
import { linkRestoredJob, unlinkRestoredJob } from '../jobs.ts';

/** On the cluster port, for a comparison or a restore on another node. */
export const brickRoutes = (jobs: Jobs): Readonly<Record<string, Route>> => ({
  '/brick-files': async (query, response, signal) => {
    const listing = listBrick({
      ...(query.has('only') && { only: query.getAll('only') }),
      ...(query.has('share') && { share: Number(query.get('share')) }),
    });
    response.writeHead(200).flushHeaders();
    await pipeline(listing, response, { signal });
  },
  '/replace-brick-file': async (query, response) => {
    await replaceFromOthers(query.get('path') ?? '', query.get('right') ?? '');
    response.end();
  },
  '/link-restored': async (_query, response) =>
    void response.end(JSON.stringify(await jobs.run(linkRestoredJob, undefined))),
  '/unlink-restored': async (_query, response) => {
    await jobs.run(unlinkRestoredJob, undefined);
    response.end();
  },
});

/** For a million files. */
const linkTimeoutMs = 5 * minuteMs;

/** The bricks of all nodes, each on its own disk. */
export function clusterBricks(machine: AskingMachine & { readonly jobs: Jobs }) {
  const isHere = (node: Ip): boolean => machine.addresses().includes(node);
  const ask = (node: Ip, path: string, answerMs = minuteMs) =>
    askBrickNode(machine)(node, path, answerMs);
  return {
    /** An agent of 1.1.0 ignores the scope. */
    list: async (node: Ip, scope: ListingScope = {}): Promise<Listing> => {
      const query = new URLSearchParams(
        scope.only?.map((path): [string, string] => ['only', path]),
      );
      if (scope.share !== undefined) query.set('share', String(scope.share));
      return parseListing(
        isHere(node) ? listBrick(scope) : await ask(node, `/brick-files?${query}`),
      );
    },
    refused: refusedFiles,
    replaceFile: async (node: Ip, path: string, right: string): Promise<void> => {
      if (isHere(node)) return replaceFromOthers(path, right);
      (await ask(node, `/replace-brick-file?${new URLSearchParams({ path, right })}`)).resume();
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
