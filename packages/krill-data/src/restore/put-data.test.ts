import { execFileSync } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { testIfRoot } from '@krillmanager/testkit/test-if-root';
import { data } from '../testing/sample-data.ts';
import { put, root } from '../testing/test-directory.ts';
import { putData, spreadOverDirectories } from './put-data.ts';

const krill = { uid: 1012, gid: 1012 };
testIfRoot(
  "Krill's user gets all directories and files, but neither the key of its logins nor what it makes again",
  async () => {
    await put('old', {
      ...data,
      'repo/rrdp/notification.xml': {},
      'archive_cas/old': {},
      'krill.conf': {},
      'login_sessions/main_key': {},
    });
    const to = join(root, 'volume');
    await putData(join(root, 'old'), to, krill, () => undefined);
    const found = execFileSync('find', [to, '-printf', '%U %m %P\n']).toString().trim().split('\n');
    expect(found.toSorted()).toEqual(
      [
        '1012 711 ',
        ...['ca_objects', 'cas', 'cas/ca', 'properties', 'properties/main', 'pubd_objects'].map(
          (name) => `1012 700 ${name}`,
        ),
        ...['ta_signer', 'ta_signer/ta'].map((name) => `1012 700 ${name}`),
        '1012 700 pubd_objects/0',
        ...Object.keys(data).map((name) => `1012 600 ${name}`),
      ].toSorted(),
    );
  },
);

testIfRoot('a failure ends the copying, and leaves nothing on the volume', async () => {
  await put('old', Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`keys/${at}`, {}])));
  let copied = 0;
  const failing = putData(join(root, 'old'), join(root, 'volume'), krill, (done) => {
    copied = done;
    if (done === 1) throw new Error('no space');
  });
  await expect(failing).rejects.toThrow('no space');
  expect(copied).toBeLessThan(100);
  expect(await readdir(root)).not.toContain('volume');
});

test('files that are copied together are in different directories', () => {
  const files = ['a/1', 'a/2', 'a/3', 'a/4', 'b/1', 'b/2'];
  expect(spreadOverDirectories(files)).toEqual(['a/1', 'b/1', 'a/2', 'a/3', 'b/2', 'a/4']);
});
