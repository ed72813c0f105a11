import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { readKrill } from './read-krill.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => parseIp(ip));
const own = nodes.slice(0, 1);

function read(brick: string, isBrickOnly: boolean) {
  let isBehind = brick === 'is behind';
  async function* fromBrick() {
    yield 'from the brick';
    if (brick === 'cannot be read') throw new Error('EIO');
    isBehind = brick === 'falls behind';
  }
  const status = async () => ({
    brick: { complete: true, aheadOf: isBehind ? own : [] },
    parts: [{ name: 'krill', running: true, healthy: true }],
    faults: [],
  });
  const machine = {
    addresses: () => own,
    agents: { status },
    clock: { now: () => 0 },
    mount: { state: async () => ({ answering: true }) },
    localBackupSource: async () => ({ krill: Readable.from(fromBrick()) }),
    backupSource: async () => ({ krill: Readable.from(['from Krill']) }),
  };
  const context = { machine, log: () => {} } as never;
  const settings = { nodes, storage: {} } as never;
  return readKrill(context, settings, ({ krill }) => text(krill), { isBrickOnly });
}

test.each([true, false])('a good brick is the source (isBrickOnly: %s)', async (isBrickOnly) => {
  expect(await read('is good', isBrickOnly)).toBe('from the brick');
});

test.each([
  ['is behind', "it waits until this node's brick is good"],
  ['falls behind', "it waits until this node's brick is good"],
  ['cannot be read', 'EIO'],
])('if the brick %s, Krill is paused only if the caller allows it', async (brick, error) => {
  expect(await read(brick, false)).toBe('from Krill');
  await expect(read(brick, true)).rejects.toThrow(error);
});

test('without the volume, the hint names a good brick, but not the arbiter', async () => {
  const machine = {
    addresses: () => own,
    agents: { status: async () => ({ brick: { complete: true, aheadOf: own }, faults: [] }) },
    mount: { state: async () => ({ answering: false }) },
  };
  const settings = { nodes, storage: { arbiter: nodes[2] } } as never;
  await expect(readKrill({ machine } as never, settings, async () => {})).rejects.toMatchObject({
    hint: 'run the command on 10.0.0.2',
  });
});
