import { expect, test } from '@jest/globals';
import { minuteMs, usualSettings } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { limitUnsentData } from './unsent-data.ts';

const unlimited = 4_294_967_295;

function serverWith(bytes: number) {
  const kernel = { bytes };
  const files = new Map<string, string>();
  const task = tryTasks(limitUnsentData, {
    local: {
      read: async (path) => files.get(path) ?? null,
      write: async (path, content) => void files.set(path, content),
      remove: async (path) => void files.delete(path),
    },
    server: {
      sysctl: {
        read: async () => kernel.bytes,
        write: async (_name, value) => void Object.assign(kernel, { bytes: value }),
      },
    },
  });
  const notesWith = async (serving = {}) => {
    // Without `defaultsVersion`, it is a cluster of the first release.
    const localState = { settings: { ...usualSettings, serving } };
    return (await task.after(minuteMs, { localState })).notes;
  };
  return { kernel, notesWith };
}

test("the kernel's default is replaced, also in an upgraded cluster, and after a reset", async () => {
  const { kernel, notesWith } = serverWith(unlimited);
  expect([await notesWith(), kernel.bytes]).toEqual([[], 32_768]);
  kernel.bytes = unlimited;
  expect([await notesWith(), kernel.bytes]).toEqual([[], 32_768]);
});

test.each([
  [16_384, []],
  [1_048_576, [expect.stringMatching(/^net.ipv4.tcp_notsent_lowat is 1048576, so slow downloads/)]],
])("the operator's value of %i stays", async (bytes, notes) => {
  const { kernel, notesWith } = serverWith(bytes);
  expect([await notesWith(), kernel.bytes]).toEqual([notes, bytes]);
});

test('the key takes our value back, and status tells the risk', async () => {
  const { kernel, notesWith } = serverWith(unlimited);
  await notesWith();
  expect(await notesWith({ limitUnsentData: false })).toEqual([
    expect.stringMatching(/^serving.limitUnsentData is false, so slow downloads can exhaust/),
  ]);
  expect(kernel.bytes).toBe(unlimited);
});

test('the key leaves the same value alone if the operator has set it', async () => {
  const { kernel, notesWith } = serverWith(32_768);
  await notesWith();
  expect([await notesWith({ limitUnsentData: false }), kernel.bytes]).toEqual([[], 32_768]);
});
