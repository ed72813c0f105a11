import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type { Ip, Listing } from '@krillmanager/core';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import type { Route } from '@krillmanager/peers/cluster-port/cluster-port';
import { listBrick, parseListing, replaceFromOthers } from '../brick/brick-files.ts';
import { refusedFiles } from '../brick/failed-writes.ts';

/** On the cluster port, for `krillmanager compare-copies` on another node. */
export const brickRoutes: Readonly<Record<string, Route>> = {
  '/brick-files': async (_query, to, gone) => {
    to.writeHead(200).flushHeaders();
    await pipeline(listBrick(), to, { signal: gone });
  },
  '/replace-brick-file': async (query, to) => {
    await replaceFromOthers(query.get('path') ?? '', query.get('right') ?? '');
    to.end();
  },
};

/** The bricks of all nodes, each read from its own disk. */
export function clusterBricks(machine: AskingMachine) {
  const isHere = (node: Ip): boolean => machine.addresses().includes(node);
  const ask = async (node: Ip, path: string) => {
    const answer = await askNode(machine, node, path, 60_000);
    if (answer.statusCode === 200) return answer;
    throw new Error(`${node}: ${(await text(answer)) || `status ${answer.statusCode}`}`);
  };
  return {
    list: async (node: Ip): Promise<Listing> =>
      parseListing(isHere(node) ? listBrick() : await ask(node, '/brick-files')),
    refused: refusedFiles,
    replaceFile: async (node: Ip, path: string, right: string): Promise<void> => {
      if (isHere(node)) return replaceFromOthers(path, right);
      (await ask(node, `/replace-brick-file?${new URLSearchParams({ path, right })}`)).resume();
    },
  };
}
