import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';
import { data } from './sample-data.ts';

/** An empty directory for each test of the file that imports this one. */
export let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'restore-test-'));
  await mkdir(join(root, 'work'));
});
afterEach(() => rm(root, { recursive: true }));

export async function put(directory: string, files: Readonly<Record<string, object>> = data) {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, directory, path)), { recursive: true });
    await writeFile(join(root, directory, path), JSON.stringify(content, null, 2));
  }
}
