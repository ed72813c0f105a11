import { expect, test } from '@jest/globals';
import { cluster } from '../../testing/three-nodes.ts';
import { clusterHandlers } from './cluster.ts';

test('the directories that all agents write to exist before any agent sees the cluster', async () => {
  const paths: string[] = [];
  const create = async (path: string) => void paths.push(path);
  const files = { read: async () => null, directory: create, write: create };
  const context = { ports: { files } } as never;
  await clusterHandlers['cluster.found'].apply({ kind: 'cluster.found', cluster }, context);
  expect(paths).toEqual(['nodes', 'requests', 'status', 'cluster.json']);
});
