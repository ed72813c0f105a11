import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';

/** An empty directory for each test of the file that imports this one. */
export let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'restore-test-'));
  await mkdir(join(root, 'work'));
});
afterEach(() => rm(root, { recursive: true }));

export const session = '88044fa0-fc5a-4c80-838e-e6edc89a3be9';
export const repository = (objects: object, host = 'r.test') => ({
  revision: 0,
  rrdp: {
    rrdp_base_uri: `https://${host}/rrdp/`,
    session,
    snapshot: { publishers_current_objects: { ca: objects } },
  },
  rsync: { base_uri: 'rsync://s.test/repo/' },
});
export const ofCa = {
  revision: { number: 7, this_update: '2026-12-01T00:00:00Z', next_update: '2026-12-02T00:00:00Z' },
  crl: { serial: '7' },
};
export const data = {
  'cas/ca/command-0.json': {},
  'ca_objects/ca.json': ofCa,
  'pubd_objects/0/snapshot.json': repository({ a: '', b: '' }),
  'ta_signer/ta/command-1.json': { signed: ofCa },
  'properties/main/snapshot.json': { krill_version: '0.16.1' },
};

export async function put(directory: string, files: Readonly<Record<string, object>> = data) {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, directory, path)), { recursive: true });
    await writeFile(join(root, directory, path), JSON.stringify(content, null, 2));
  }
}
