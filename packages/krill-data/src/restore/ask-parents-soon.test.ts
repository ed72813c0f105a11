import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { put, root } from '../testing/test-directory.ts';
import { askParentsSoon } from './ask-parents-soon.ts';

async function tasksAfter(names: readonly string[]): Promise<readonly string[]> {
  await put('tasks/pending', Object.fromEntries(names.map((name) => [name, {}])));
  await askParentsSoon(root, 500);
  return (await readdir(join(root, 'tasks/pending'))).toSorted();
}

test('later contacts with parents become due, and other tasks keep their times', async () => {
  const others = ['100-sync_b_with_parent_p', '900-sync_repo_a', '900-update_stored_snapshots'];
  expect(await tasksAfter(['900-sync_a_with_parent_p', ...others])).toEqual(
    ['500-sync_a_with_parent_p', ...others].toSorted(),
  );
});

test('many CAs do not ask their parents at once', async () => {
  const names = Array.from({ length: 101 }, (_, at) => `900-sync_ca${at}_with_parent_p`);
  expect(await tasksAfter(names)).toEqual(names.toSorted());
});
