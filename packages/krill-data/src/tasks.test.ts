import { expect, test } from '@jest/globals';
import { listPublishingTasks } from './tasks.ts';

test('failed tasks and those that publish nothing are not about to publish', async () => {
  const soon = ['0-sync_repo_ca', '900-update_rrdp_if_needed'];
  const others = ['300000-sync_repo_ca', '0-update_stored_snapshots', 'keep'];
  const list = async (path: string) => (path.endsWith('running') ? [...soon, ...others] : []);
  expect(await listPublishingTasks({ list }, 0)).toEqual(soon);
});
