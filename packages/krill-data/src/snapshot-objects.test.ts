import { expect, test } from '@jest/globals';
import { listObjects } from './snapshot-objects.ts';

const sizes = [0, 1, 2, 3, 100, 20_000];
const elementOf = (bytes: number) =>
  `  <publish uri="rsync://h/m/it&apos;s&amp;apos;${bytes}">\n    ${Buffer.alloc(bytes, 7).toString('base64')}\n  </publish>`;
const text = `<snapshot serial="1">\n${sizes.map(elementOf).join('\n')}\n</snapshot>`;

const piecesOf = (bytes: Buffer, size: number) =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, n) =>
    bytes.subarray(n * size, (n + 1) * size),
  );

test.each([7, 64, 1000, 100_000])('objects are listed from chunks of %i bytes', async (size) => {
  const objects = await listObjects(piecesOf(Buffer.from(text), size));
  expect(objects.map(({ uri, bytes, start, end }) => [uri, bytes, text.slice(start, end)])).toEqual(
    sizes.map((bytes) => [`rsync://h/m/it's&apos;${bytes}`, bytes, elementOf(bytes)]),
  );
});

test('an overlong URI is cut off', async () => {
  const [first] = await listObjects([Buffer.from(text.replace('/m/', `/m/${'x'.repeat(99_999)}`))]);
  expect(first?.uri).toMatch(/^rsync:\/\/h\/m\/x{16000,17000}$/);
});

test('a file that is cut or damaged anywhere is refused, or lists all objects', async () => {
  const small = text.replace(`${elementOf(20_000)}\n`, '');
  for (let at = 0; at < small.length; at += 1) {
    await expect(listObjects([Buffer.from(small.slice(0, at))])).rejects.toThrow(
      "Krill's snapshot",
    );
    const damaged = small.slice(0, at) + '<\n"x'[at % 4] + small.slice(at + 1);
    const listed = await listObjects([Buffer.from(damaged)]).catch(() => null);
    expect(listed?.length ?? 5).toBe(5);
  }
});
