import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import * as fc from 'fast-check';
import { followManifests } from './same-second.ts';

const session = '88044fa0-fc5a-4c80-838e-e6edc89a3be9';
const uri = 'rsync://s.test/repo/ca/0/key.mft';

/** @returns a function that publishes a manifest, or nothing new, and gives what the next look finds */
function repository() {
  const data = temporaryDirectory();
  const poll = followManifests(data);
  let serial = 0;
  return async (der?: Buffer): Promise<readonly string[]> => {
    if (der === undefined) return [...(await poll())];
    const directory = `${session}/${++serial}/a1`;
    mkdirSync(`${data}/repo/rrdp/${directory}`, { recursive: true });
    const element = `  <publish uri="${uri}">\n    ${der.toString('base64')}\n  </publish>`;
    const snapshot = `<snapshot serial="${serial}">\n${element}\n</snapshot>`;
    writeFileSync(`${data}/repo/rrdp/${directory}/snapshot.xml`, snapshot);
    const link = `<snapshot uri="https://r.test/rrdp/${directory}/snapshot.xml" hash="00"/>`;
    writeFileSync(`${data}/repo/rrdp/notification.xml`, link);
    return [...(await poll())];
  };
}

function manifest([number, second]: readonly number[]): Buffer {
  const digits = (number ?? 0).toString(16).padStart(12, '0');
  return Buffer.concat([
    Buffer.from(`30820206${digits}180f`, 'hex'),
    Buffer.from(`2026123102000${second}Z`),
  ]);
}

test.each([
  ['the same date', [[8, 1]], [uri]],
  ['a later date', [[8, 2]], []],
  ['a manifest that was not seen before it', [[9, 5]], [uri]],
  [
    'the same date, and a later one next',
    [
      [8, 1],
      [9, 2],
    ],
    [],
  ],
  ["a reissue's number", [[1_798_000_000_000, 2]], []],
])('a manifest with %s', async (_, next, found) => {
  const publish = repository();
  for (const each of [[7, 1], ...next]) expect(await publish(manifest(each))).toEqual([]);
  expect([await publish(), await publish()]).toEqual([found, []]);
});

test("no content of a stranger's manifest makes a look fail", async () => {
  const publish = repository();
  const part = fc.oneof(
    fc.uint8Array({ maxLength: 24 }),
    fc.constant(Buffer.from('20261231020000Z')),
  );
  const holds = async (parts: Uint8Array[]) => void (await publish(Buffer.concat(parts)));
  await fc.assert(fc.property(fc.array(part), holds), { seed: 58, numRuns: 100 });
});
