import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { onVolume } from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { holdKrill } from './hold-krill.ts';

afterEach(() => void jest.restoreAllMocks());

test.each([
  ['keeps', 'sees a majority', 0, false],
  ['loses', 'is cut off', 3000, true],
])(
  'a command %s the locks in a stall of six seconds, if its node %s',
  async (_outcome, _state, seenAgoMs, isLost) => {
    const volume = temporaryDirectory();
    const majorityFile = join(volume, 'majority.json');
    mkdirSync(join(volume, onVolume.krillGuard), { recursive: true });
    const locks = await holdKrill(0, volume, majorityFile);
    const seenAt = monotonicMs() - seenAgoMs;
    writeFileSync(majorityFile, JSON.stringify({ seenAt, since: seenAt - 60_000 }));
    jest.spyOn(performance, 'now').mockReturnValueOnce(performance.now() + 6000);
    const { aborted } = locks.check();
    await locks.release();
    expect(aborted).toBe(isLost);
  },
);
