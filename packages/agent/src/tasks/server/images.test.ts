import { expect, test } from '@jest/globals';
import { mebibyte, minuteMs } from '@krillmanager/core';
import { h1, h2, settings } from '@krillmanager/tasks/testing/settled-view';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkImages } from './images.ts';

/** On the second node. */
const firstCheckMs = 9 * minuteMs;

async function withDamaged(service: string) {
  const damaged = new Set([service]);
  const agent = tryTasks(checkImages, {
    tryImage: async (name: string) => (damaged.has(name) ? 'not found' : null),
    containers: { history: async () => [] },
    release: () => 'new',
    network: { answers: async () => false },
  });
  const after = (ms: number, { release = 'new', freeMiB = 1024 } = {}) => {
    agent.ports.state.disks = [9000, freeMiB].map(
      (free) => ({ freeBytes: free * mebibyte }) as never,
    );
    const localState = { settings: { ...settings, krill: {}, release } };
    return agent.after(ms, { missingImages: [], localState });
  };
  await after(0);
  return { damaged, after, ports: agent.ports, actions: agent.actions };
}

test.each([
  ['an upgrade runs', { release: 'old' }],
  ['a disk has less than 1 GiB free', { freeMiB: 1023 }],
])('a damaged image is only reported while %s, and then reloaded', async (_what, obstacle) => {
  const { after, ports, actions } = await withDamaged('krill');
  expect((await after(firstCheckMs, obstacle)).faults).toMatchObject([{ code: 'image-damaged' }]);
  expect([ports.state.requestedImageReload, actions.recorded]).toEqual([null, []]);
  await after(1000);
  expect(ports.state.requestedImageReload).not.toBeNull();
  expect(actions.recorded).toEqual(['image-reload']);
});

test.each([
  ['krill', true],
  ['nginx', false],
])('the heartbeats report a damaged image of %s until it runs: %s', async (service, isReported) => {
  const { after, ports, damaged } = await withDamaged(service);
  await after(firstCheckMs, { freeMiB: 0 });
  expect(ports.state.isKrillImageDamaged).toBe(isReported);
  damaged.clear();
  await after(5 * minuteMs);
  expect(ports.state.isKrillImageDamaged).toBe(false);
});

test.each([
  [h1, 7],
  [h2, 9],
])('after a power cut of all nodes, %s checks its images in minute %i', async (ip, firstMinute) => {
  const minutes = new Set<number>();
  let minute = 0;
  const agent = tryTasks(checkImages, {
    tryImage: async () => {
      minutes.add(minute);
      return null;
    },
    // The power cut has ended a Krill here.
    containers: { history: async () => [{ id: 'former', running: false }] as never },
  });
  const view = { addresses: [ip], missingImages: [], localState: { settings } };
  await agent.after(0, view);
  for (minute = 1; minute <= 20; minute += 1) await agent.after(minuteMs, view);
  expect([...minutes]).toEqual([firstMinute]);
});
