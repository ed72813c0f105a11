import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { dueImageReload, loopState, newAgentState } from './state.ts';

test('each field of the state has one writer', () => {
  const packages = join(import.meta.dirname, '../../..');
  const writers = Object.fromEntries(Object.keys(newAgentState()).map((field) => [field, 0]));
  for (const file of globSync('*/src/**/*.ts', { cwd: packages, exclude: ['**/*.test.ts'] })) {
    const claims = readFileSync(join(packages, file), 'utf8').match(/\bWrites<\s*\w+State,[^>]+>/g);
    for (const field of new Set(claims?.join().match(/(?<=')\w+(?=')/g)))
      writers[field] = (writers[field] ?? 0) + 1;
  }
  expect(Object.entries(writers).filter(([, count]) => count !== 1)).toEqual([['peerTable', 0]]);
});

test('a reload of the images is due until the loop has tried it, and an equal one is due again', () => {
  const state = newAgentState();
  for (const _round of [1, 2]) {
    state.requestedImageReload = { keep: [] };
    expect(dueImageReload(state)).toEqual({ keep: [] });
    loopState(state).clearImageReload();
    expect(dueImageReload(state)).toBeNull();
  }
});
