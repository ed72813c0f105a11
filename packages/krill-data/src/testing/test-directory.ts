import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeEach } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { data } from './sample-data.ts';

/** An empty directory for each test of the file that imports this one. */
export let root: string;
beforeEach(async () => {
  root = temporaryDirectory();
  await mkdir(join(root, 'work'));
});

export async function put(directory: string, files: Readonly<Record<string, object>> = data) {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, directory, path)), { recursive: true });
    await writeFile(join(root, directory, path), JSON.stringify(content, null, 2));
  }
}
