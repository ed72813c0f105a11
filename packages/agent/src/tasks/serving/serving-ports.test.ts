import { expect, jest, test } from '@jest/globals';
import { dayMs } from '@krillmanager/core';
import { nginx, running } from '@krillmanager/tasks/testing/settled-view';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkServingPorts } from './serving-ports.ts';

const down = { ...running(nginx), running: false };
const starting = { ...running(nginx), startedAtMs: dayMs };

test.each([
  ['starts', [down], [starting]],
  ['exits', [running(nginx)], [down]],
  ['starts and exits', [down], [{ ...starting, running: false }]],
  ['takes over', [{ ...starting, name: 'nginx.next' }], [{ ...starting, name: 'nginx.next' }]],
])('an NGINX that %s during the check is no other program', async (_what, ...lists) => {
  const { after, log } = tryTasks(checkServingPorts, {
    containers: { list: async () => lists.shift() ?? [] },
    network: { listening: async () => [80] },
  });
  expect([(await after(0, { containers: [down] })).faults, log]).toEqual([[], []]);
});

test('a port stays taken while NGINX tries to start, and nothing is read once it runs', async () => {
  let containers = [down];
  const listening = jest.fn(async () => [80]);
  const { after } = tryTasks(checkServingPorts, {
    containers: { list: async () => containers },
    network: { listening },
  });
  expect((await after(0, { containers })).faults).toHaveLength(1);
  containers = [starting];
  expect((await after(2000, { containers })).faults).toHaveLength(1);
  expect((await after(10_000, { containers })).faults).toEqual([]);
  expect(listening).toHaveBeenCalledTimes(2);
});
