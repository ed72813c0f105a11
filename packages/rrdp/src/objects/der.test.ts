import { describe, expect, test } from '@jest/globals';
import { children, readElement } from './der.ts';

const read = (hex: string) => {
  const der = Buffer.from(hex, 'hex');
  return readElement(der, 0, der.length);
};

describe('readElement', () => {
  test.each<{ what: string; hex: string; start: number; end: number }>`
    what                          | hex                             | start | end
    ${'a short length'}           | ${'0401ff'}                     | ${2}  | ${3}
    ${'a long length'}            | ${'048101ff'}                   | ${3}  | ${4}
    ${'an indefinite length'}     | ${'30800401ff0000'}             | ${2}  | ${7}
    ${'one in another'}           | ${'3080a080040100000004000000'} | ${2}  | ${13}
    ${'nothing in an indefinite'} | ${'30800000'}                   | ${2}  | ${4}
  `('takes $what', ({ hex, start, end }) => {
    expect(read(hex)).toEqual({ tag: Number.parseInt(hex.slice(0, 2), 16), start, end });
  });

  test.each<{ what: string; hex: string }>`
    what                                  | hex
    ${'nothing'}                          | ${''}
    ${'a length beyond the end'}          | ${'0402ff'}
    ${'an end without a beginning'}       | ${'0000'}
    ${'an indefinite length without end'} | ${'30800401ff'}
    ${'half of an end'}                   | ${'30800401ff00'}
    ${'many levels'}                      | ${`${'3080'.repeat(50)}${'0000'.repeat(50)}`}
  `('refuses $what', ({ hex }) => {
    expect(read(hex)).toBeUndefined();
  });

  test('refuses a million nested levels', () => {
    const der = Buffer.alloc(2_000_000, '3080', 'hex');
    expect(readElement(der, 0, der.length)).toBeUndefined();
  });
});

test('children of a hostile object are not all remembered', () => {
  const der = Buffer.alloc(2_000_000, '0500', 'hex');
  expect(children(der, { tag: 0x30, start: 0, end: der.length })).toHaveLength(100);
});
