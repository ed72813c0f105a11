import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { roa } from '@krillmanager/krillsync/testing/payload-objects';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { reviewHold } from './review-hold.ts';

test('a review outlasts the deletion of the offered snapshot', async () => {
  const data = temporaryDirectory();
  const uri = 'rsync://rsync.test/repo/';
  const [served, offered] = [join(data, 'served.xml'), join(data, 'offered.xml')];
  const object = roa({ as: 64_500, prefixes: ['192.0.2.0/24'] }).toString('base64');
  writeFileSync(served, `<snapshot><publish uri="${uri}a/0/a.roa">${object}</publish></snapshot>`);
  writeFileSync(offered, '<snapshot></snapshot>');
  // The review waits at this pipe, after its first scan of the snapshots.
  const changeFile = join(data, 'pubd_objects/0/wal-0.json');
  mkdirSync(dirname(changeFile), { recursive: true });
  execFileSync('mkfifo', [changeFile]);

  const review = reviewHold({
    served,
    offered,
    data,
    uri,
    limits: { percent: 20, least: 1 },
    thirdParties: new Set(['customer']),
    shell: null,
    nowMs: Date.now(),
  });
  const pipe = await open(changeFile, 'w');
  for (const file of [offered, changeFile]) rmSync(file);
  await pipe.close();
  expect(await review).toMatchObject({ isHarmless: false, losses: [{ lost: 1, of: 1 }] });
});
