import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { adoptRepository } from './adopt-repository.ts';

let data: string;
const file = () => join(data, 'pubd_objects/0/snapshot.json');
const never = new AbortController().signal;

beforeEach(async () => {
  data = temporaryDirectory();
  await mkdir(join(file(), '..'), { recursive: true });
});

/** The record as Krill 0.16 writes it, with this number of published objects. */
const record = (repository: string, published: number): string => {
  const rrdp = {
    rrdp_base_uri: 'https://r.test/rrdp/',
    rrdp_base_dir: `${repository}/rrdp`,
    rrdp_archive_dir: `${repository}/archive`,
    snapshot: { 'rsync://s.test/repo/ü': 'A'.repeat(published) },
  };
  const rsync = { base_uri: 'rsync://s.test/repo/', rsync_dir: `${repository}/rsync` };
  return JSON.stringify({ revision: 1, rrdp, rsync }, null, 2);
};

test.each([0, 5000, 3_000_000])(
  'a repository from another path is adopted, %d bytes',
  async (size) => {
    await writeFile(file(), record('/srv/old//repo', size));
    expect(await adoptRepository(data, never)).toBe('/srv/old//repo');
    expect(await readFile(file(), 'utf8')).toBe(record('/var/krill/data/repo', size));
    expect(await adoptRepository(data, never)).toBe(null);
  },
);

test('a repository at the right path does not change, and a missing one is ignored', async () => {
  expect(await adoptRepository(data, never)).toBe(null);
  await writeFile(file(), record('/var/krill/data//repo', 1));
  expect(await adoptRepository(data, never)).toBe(null);
  expect(await readFile(file(), 'utf8')).toBe(record('/var/krill/data//repo', 1));
});
