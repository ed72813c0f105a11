import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { volumeChanges } from './volume-changes.ts';

test('the hint counts each new notification once, and is empty while the brick may miss one', async () => {
  const [brick, hintDirectory] = [temporaryDirectory(), temporaryDirectory()];
  const rrdp = join(brick, 'krill/data/repo/rrdp');
  mkdirSync(rrdp, { recursive: true });
  let isInSync = true;
  const areBricksInSync = () => isInSync;
  const changes = volumeChanges({ brick, hintDirectory, areBricksInSync, monotonicMs: Date.now });
  const readHint = () => readFileSync(join(hintDirectory, 'notification-changes'), 'utf8');
  const renewHint = () => {
    changes.renewHints();
    return readHint();
  };
  await waitUntil(() => renewHint() !== '', 'the watch');
  const count = Number(readHint());

  writeFileSync(join(rrdp, 'new-notification.xml'), '');
  renameSync(join(rrdp, 'new-notification.xml'), join(rrdp, 'notification.xml'));
  await waitUntil(() => Number(readHint()) !== count, 'the event');
  expect(Number(readHint())).toBe(count + 1);

  isInSync = false;
  expect(renewHint()).toBe('');
  changes.close();
});
