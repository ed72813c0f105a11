import { linkSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { markerStaleMs } from '../limits.ts';
import { type Marker, MarkerDirectory, markerFile, parseMarkerFile } from './marker-directory.ts';

const session = '6683bc19-26ec-41f4-9db4-d296686e8e08';
const marker = (name: string, counter: number): Marker => ({
  name,
  counter,
  staged: { session, serial: 12 },
  time: 1_700_000_000,
});

describe("a marker's name", () => {
  test.each<Marker>([
    marker('h1', 3),
    { ...marker('node-1.example.net', 0), time: 0 },
    { name: 'h2', counter: 5, staged: null, time: 0 },
  ])('contains all values: %j', (output) => {
    expect(parseMarkerFile(markerFile(output))).toEqual(output);
  });

  test.each([
    '.hidden~1',
    'h1',
    'h1~',
    'h1~x',
    'h1~-1',
    'h1~1~2',
    `h1~1~2~${session}`,
    `h1~1~2~${session}~`,
    `h1~1~2~${session}~1~2`,
    `h1~1~2~${session}~0x1`,
    'h1~1~2~no-session~3',
    `h 1~1~2~${session}~3`,
    'h1~99999999999999999999',
  ])('%s is not a marker', (file) => {
    expect(parseMarkerFile(file)).toBeUndefined();
  });
});

describe('the shared directory', () => {
  let dir: string;
  beforeEach(() => {
    dir = temporaryDirectory();
  });

  test('has one file for each node, and every node sees all', () => {
    const [a, b] = [new MarkerDirectory(dir), new MarkerDirectory(dir)];
    for (let counter = 1; counter < 5; counter += 1) {
      a.write(marker('a', counter));
      b.write(marker('b', counter));
    }
    expect(a.read(0).markers.toSorted((x, y) => x.name.localeCompare(y.name))).toEqual([
      marker('a', 4),
      marker('b', 4),
    ]);
    expect(readdirSync(dir)).toHaveLength(2);
  });

  test('is reused after a crash, and has no files too many', () => {
    new MarkerDirectory(dir).write(marker('a', 1));
    writeFileSync(join(dir, markerFile(marker('a', 99))), '');
    new MarkerDirectory(dir).write(marker('a', 7));
    expect(readdirSync(dir)).toEqual([markerFile(marker('a', 7))]);
  });

  test('gives no file more than ten names, because GlusterFS may bring all of them back', () => {
    const a = new MarkerDirectory(dir);
    const names = Array.from({ length: 35 }, (_, counter) => {
      const next = { ...marker('a', counter), staged: { session, serial: counter } };
      a.write(next);
      expect(a.read(counter).markers).toEqual([next]);
      const file = join(dir, markerFile(next));
      linkSync(file, join(dir, `.former-${counter}`));
      return statSync(file).nlink - 1;
    });
    expect(Math.max(...names)).toBe(10);
  });

  test('beats without a rename, at which a client of GlusterFS may leak memory', () => {
    const a = new MarkerDirectory(dir);
    for (const counter of [1, 2, 3]) {
      a.write(marker('a', counter));
      const file = join(dir, markerFile(marker('a', counter)));
      expect(statSync(file).nlink).toBe(1);
      expect(a.read(counter).markers).toEqual([marker('a', counter)]);
      linkSync(file, join(dir, `.former-${counter}`));
    }
    expect(readdirSync(dir).filter((name) => name.startsWith('a~'))).toHaveLength(1);
  });

  test('gets a removed marker back', () => {
    const a = new MarkerDirectory(dir);
    a.write(marker('a', 1));
    rmSync(join(dir, markerFile(marker('a', 1))));
    a.write(marker('a', 2));
    expect(a.read(0)).toEqual({ markers: [marker('a', 2)] });
  });

  test('may list a node twice: the marker that changed last counts', () => {
    const [old, still] = [marker('b', 9), marker('b', 1)];
    for (const each of [old, still]) writeFileSync(join(dir, markerFile(each)), '');
    const a = new MarkerDirectory(dir);
    a.read(0);
    // GlusterFS may show old names again to a node that was away, in any order.
    renameSync(join(dir, markerFile(still)), join(dir, markerFile(marker('b', 2))));
    expect(a.read(1000).markers).toEqual([marker('b', 2)]);
    renameSync(join(dir, markerFile(old)), join(dir, markerFile(marker('b', 10))));
    expect(a.read(2000).markers).toEqual([marker('b', 10)]);
    expect(a.read(3000).markers).toEqual([marker('b', 10)]);
  });

  test('reports another server with the same name, after it is sure', () => {
    const [a, clone] = [new MarkerDirectory(dir), new MarkerDirectory(dir)];
    const polls = [1, 2, 3, 4, 5].map((beat) => {
      a.write(marker('a', beat));
      clone.write(marker('a', 1000 + beat));
      return a.read(beat).sharedName;
    });
    expect(polls).toEqual([undefined, undefined, 'a', 'a', 'a']);
    a.write(marker('b', 6));
    clone.write(marker('a', 1006));
    expect(a.read(6).sharedName).toBeUndefined();
  });

  test('does not mistake the marker of an earlier process for another server', () => {
    const a = new MarkerDirectory(dir);
    for (let beat = 1; beat < 9; beat += 1) {
      a.write(marker('a', 100 + beat));
      // Old names that GlusterFS may show again.
      for (const old of [7, 8, 100 + beat - 1])
        writeFileSync(join(dir, markerFile(marker('a', old))), '');
      expect(a.read(beat).sharedName).toBeUndefined();
    }
  });

  test('loses markers that do not change for an hour, and nothing else', () => {
    const a = new MarkerDirectory(dir);
    a.write(marker('a', 1));
    for (const name of ['gone', 'lives']) writeFileSync(join(dir, markerFile(marker(name, 1))), '');
    writeFileSync(join(dir, 'something else'), '');
    a.read(0);
    new MarkerDirectory(dir).write(marker('lives', 2));
    a.read(1000);
    a.read(markerStaleMs + 500);
    expect(
      a
        .read(markerStaleMs + 600)
        .markers.map(({ name }) => name)
        .toSorted(),
    ).toEqual(['a', 'lives']);
    expect(readdirSync(dir)).toContain('something else');
  });

  test.each([
    ['a note', JSON.stringify({ session, serial: 3, of: 9, removed: 4, points: [] }), true],
    ['half a note', JSON.stringify({ session, serial: 3, of: 9 }), false],
    ['no JSON', '{', false],
    ['nothing', 'null', false],
  ])('has the update that was accepted for all nodes: %s', (_what, content, isOne) => {
    writeFileSync(join(dir, 'accepted.json'), content);
    const { accepted } = new MarkerDirectory(dir).read(0);
    expect(accepted).toEqual(isOne ? JSON.parse(content) : undefined);
  });
});
