import { expect, test } from '@jest/globals';
import { paths } from '@krillmanager/core';
import { raftState, swarmDirectory } from './raft-state.ts';

test("the Swarm's state is found wherever dockerd got its data root from", async () => {
  const stored = new Map<string, string>();
  const files = {
    read: async (path: string) => stored.get(path) ?? null,
    write: async (path: string, text: unknown) => void stored.set(path, String(text)),
  };
  expect(await swarmDirectory(files)).toBe('/var/lib/docker/swarm');
  stored.set(paths.dockerConfiguration, '{"data-root":"/from/json"}');
  expect(await swarmDirectory(files)).toBe('/from/json/swarm');
  stored.delete(paths.dockerConfiguration);
  await raftState(files).saveRoot('/from/drop-in');
  expect(await swarmDirectory(files)).toBe('/from/drop-in/swarm');
});
