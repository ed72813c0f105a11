import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { diskGauge } from './measure-node.ts';

async function tickOf(gauge: { readonly tick: () => void }, times: number): Promise<void> {
  for (let tick = 0; tick < times; tick++) {
    gauge.tick();
    await setImmediate();
  }
}

test('a write that hangs is not repeated, and the report does not wait for it', async () => {
  let writes = 0;
  const disk = diskGauge('/srv', (sent) => {
    writes += 1;
    return new Promise(sent);
  });
  await tickOf(disk, 41);
  expect(disk.health()).toEqual({ path: '/srv', strain: 9, waitsMs: 40_000, usualMs: null });
  expect(writes).toBe(1);
});

test('a burst of slow writes does not change the usual time', async () => {
  const times = [...Array(21).fill(2), ...Array(11).fill(700)];
  const disk = diskGauge('/srv', async () => times.shift());
  await tickOf(disk, 31);
  expect(disk.health()).toMatchObject({ strain: 0, usualMs: 2 });
  await tickOf(disk, 1);
  expect(disk.health().usualMs).toBe(700);
});

test('a disk that refuses writes does not stall, and its time is not known', async () => {
  const disk = diskGauge('/srv', () => Promise.reject(new Error('ENOSPC')));
  await tickOf(disk, 30);
  expect(disk.health()).toMatchObject({ strain: 0, usualMs: null });
});

test('a write that waits for the agent itself does not blame the disk', async () => {
  const disk = diskGauge('/srv', () => new Promise(() => undefined));
  await tickOf(disk, 30);
  expect(disk.health()).toMatchObject({ strain: 0, waitsMs: 0 });
});
