import { expect, test } from '@jest/globals';
import { findRefused } from './find-refused.ts';
import { publisherFindings } from './publisher-faults.ts';

const base = 'rsync://h/repo/';
const publishers = new Set(['ta', 'a', 'a/b', 'ab']);
const good = ['top.mft', 'a/0/a.roa', 'a/0/a.roa.1', 'a/b/0/b.roa', 'ab/0/c.roa'];

function find(paths: readonly string[], at = base, ofAnchor: readonly string[] = []) {
  const uris = [...good, ...paths].map((path) => (path.includes('://') ? path : at + path));
  const objects = uris.map((uri) => ({ uri, bytes: 1000, start: 0, end: 0 }));
  return findRefused(
    objects,
    at,
    publishers,
    undefined,
    new Set(ofAnchor.map((path) => at + path)),
  );
}

const planFor = (...paths: readonly string[]) =>
  find(paths).map(({ publisher, targets, lost }) => [
    publisher,
    targets.map((uri) => uri.replace(base, '')),
    lost.length,
  ]);
const deep = `a/${'d/'.repeat(470)}a.roa`;
const many = (directory: string) => Array.from({ length: 21 }, (_, n) => `${directory}/.${n}`);

test.each<[string, readonly string[], unknown]>([
  ['nothing of a clean repository', ['a/0/x.y/z.unknown', `a/${'n'.repeat(255)}`], []],
  ['only the object', ['a/0/.x'], [['a', ['a/0/.x'], 1]]],
  ['a hidden directory at once', many('a/.git/x'), [['a', ['a/.git/'], 21]]],
  ['the file, not the directory', ['ab/0'], [['ab', ['ab/0'], 1]]],
  ['the directory that an object is named after', ['ab/0/'], [['ab', ['ab/0/'], 2]]],
  ['the directory of very many', many('a/b/1'), [['a/b', ['a/b/1/'], 21]]],
  ['the directory of a URI that is cut off', [`a/1/${'x'.repeat(9000)}`], [['a', ['a/1/'], 1]]],
  ['a URI that is too long for OpenBSD', [deep], [['a', [deep], 1]]],
  ['another spelling', ['RSYNC://h/repo/ab/x'], [['ab', ['RSYNC://h/repo/ab/x'], 1]]],
  ['no URI that two publishers share', ['a/b/0/b.roa'], [['a/b', [], 0]]],
  ['no directory with another publisher', many('a'), [['a', many('a').slice(0, 20), 20]]],
])('it removes %s', (_, paths, plan) => {
  expect(planFor(...paths)).toEqual(plan);
});

test.each<[string, readonly string[], readonly string[]]>([
  ['its hidden directory', ['.partial/t.roa'], ['.partial/']],
  ["its file in another's directory", ['ab/.x/y'], ['ab/.x/y']],
  ["not another's directory", many('ab/0'), many('ab/0').slice(0, 20)],
  ['not the whole repository', [...many('x'), '.y'], many('x').slice(0, 20)],
  ['not the file that it uses as a directory', ['ab/0/c.roa/x'], ['ab/0/c.roa/x']],
  ['not the directory that it uses as a file', ['ab/0/'], []],
  ['not a URI that another has, too', ['ab/0/c.roa'], []],
])('of a stranger named "ta", it removes %s', (_, paths, targets) => {
  expect(find(paths, base, paths)).toMatchObject([
    { publisher: 'ta', targets: targets.map((path) => base + path) },
  ]);
});

test("nothing is removed if the repository's own URI is the cause", () => {
  expect(find([], 'rsync://h/.repo/').flatMap(({ targets }) => targets)).toEqual([]);
});

test("a stranger's URI becomes part of a command only if a shell takes it as it is", () => {
  const remedyFor = (path: string) => {
    const refused = find([path]).map((each) => ({ ...each, obstacle: 'off' as const }));
    return publisherFindings({ refused, removals: [], oversized: [] }, 0).faults[0]?.todo;
  };
  expect(remedyFor('a/.x')).toContain(`"krillc pubserver delete ${base}a/.x"`);
  expect(remedyFor('a/.$(id)')).toContain('"krillc pubserver publishers remove --publisher a"');
  expect(remedyFor('a/.$(id)')).not.toContain('$');
});

test('a removal is a fault for an hour, and a note for a week', () => {
  const removals = [{ publisher: 'a', uri: 'u', why: 'w', atMs: 0, removed: 1, copy: 'c' }];
  const counted = [0.9, 1.1, 167, 169].map((hours) => {
    const found = publisherFindings({ refused: [], removals, oversized: [] }, hours * 3_600_000);
    return `${found.faults.length} ${found.notes.length}`;
  });
  expect(counted).toEqual(['1 0', '0 1', '0 1', '0 0']);
});

test('an old removal stays a fault while Krill refuses the publisher', () => {
  const removals = [{ publisher: 'a', uri: 'u', why: 'w', atMs: 0, removed: 1, copy: 'c' }];
  const refusal = { uri: 'u', reason: 'w', time: '2027-01-01T00:00:00Z' };
  const restrictions = new Map([['a', { refusal, expiryMs: Infinity }]]);
  const found = { refused: [], removals, oversized: [], restrictions };
  expect(publisherFindings(found, Date.parse(refusal.time)).faults).toMatchObject([
    { code: 'object-removed', todo: expect.stringContaining('It has no manifest') },
  ]);
});

test('the work for each publisher does not grow with the objects of the others', () => {
  const handles = Array.from({ length: 200 }, (_, n) => `c${n}`);
  let reads = 0;
  const objects = handles.map((handle) => ({
    get uri() {
      reads += 1;
      return `${base}${handle}/.a`;
    },
    bytes: 1000,
    start: 0,
    end: 0,
  }));
  expect(findRefused(objects, base, new Set(handles))).toHaveLength(200);
  expect(reads).toBeLessThan(20 * 200);
});
