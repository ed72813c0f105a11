/** The guard holds by itself, whatever a plan or an agent of an earlier release asks for. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { testWithViews as testOnBrick } from '@krillmanager/host/testing/planted-links';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { brickOnDisk, gfidOf, type Tree } from '../../testing/brick-on-disk.ts';
import { damagedDirOf, gfidLinkOf } from '../brick-layout.ts';
import { findDamagedFiles } from '../check-content.ts';
import { listGfids } from '../read-gfids.ts';
import { packEntries, replaceEntries } from './replace-entries.ts';

const key = newKey();
const [keyPath, statePath] = [`krill/data/keys/${key.id}`, 'krill/data/state.json'];
const directories: Tree = {
  krill: { id: 1 },
  'krill/data': { id: 2 },
  'krill/data/keys': { id: 3 },
  'krill/data-1': { id: 4 },
};

function bricksWith(ofSource: Tree, ofSink: Tree) {
  const [sourceTree, sinkTree] = [
    { ...directories, ...ofSource },
    { ...directories, ...ofSink },
  ];
  const [source, sink] = [brickOnDisk(sourceTree), brickOnDisk(sinkTree)];
  const replace = (...paths: string[]) =>
    replaceEntries(
      sink,
      paths.map((path) => {
        const [wanted, found] = [sourceTree[path], sinkTree[path]];
        return {
          path,
          found: found ? gfidOf(found.id) : null,
          wanted: wanted
            ? { gfid: gfidOf(wanted.id), isDirectory: wanted.content === undefined }
            : null,
        };
      }),
      { pack: async (names) => packEntries(names, source), isForArbiter: false },
    );
  const read = (path: string) => readFileSync(join(sink, path), 'utf8');
  const keptCopies = () =>
    execFileSync('grep', ['-rh', '', damagedDirOf(sink)])
      .toString()
      .trim();
  return { sink, replace, read, keptCopies };
}

testOnBrick.each([
  ['a key', keyPath, key.damagedText, key.text],
  ["an arbiter's empty file", keyPath, '', key.text],
  ['state', statePath, '{"a', '{}'],
])('%s that fails its check replaces no intact file', async (_what, path, damaged, intact) => {
  const same = bricksWith(
    { [path]: { id: 5, content: damaged } },
    { [path]: { id: 5, content: intact } },
  );
  await same.replace(path);
  const other = bricksWith(
    { [path]: { id: 6, content: damaged } },
    { [path]: { id: 5, content: intact } },
  );
  await expect(other.replace(path)).rejects.toThrow('so this intact one stays');
  expect([same.read(path), other.read(path)]).toEqual([intact, intact]);
});

testOnBrick('nor as part of a directory, or under a new name', async () => {
  const below = bricksWith(
    { 'krill/data/keys': { id: 7 }, [keyPath]: { id: 6, content: key.damagedText } },
    { [keyPath]: { id: 5, content: key.text } },
  );
  await expect(below.replace('krill/data/keys')).rejects.toThrow('is damaged');
  const renamed = bricksWith(
    { [statePath]: { id: 5, content: '{"a' } },
    { 'krill/new': { id: 5, content: '{}' } },
  );
  await renamed.replace('krill/new', statePath);
  expect([below.read(keyPath), renamed.read(statePath)]).toEqual([key.text, '{}']);
});

testOnBrick('a corrupt file is kept, and all its names get the right content', async () => {
  const [right, corrupt] = [
    { id: 5, content: '{}' },
    { id: 5, content: 'corrupt' },
  ];
  const { replace, read, keptCopies } = bricksWith(
    { [statePath]: right },
    { [statePath]: corrupt, 'krill/data-1/state.json': corrupt },
  );
  await replace(statePath);
  expect([read(statePath), read('krill/data-1/state.json'), keptCopies()]).toEqual([
    '{}',
    '{}',
    'corrupt',
  ]);
});

testOnBrick("a file in split-brain loses its own GFID link, and not the right file's", async () => {
  const right = { id: 6, content: 'right' };
  const { sink, replace, read, keptCopies } = bricksWith(
    { 'krill/file': right },
    { 'krill/file': { id: 5, content: 'wrong' }, 'krill/file.tmp': right },
  );
  await replace('krill/file');
  expect([read('krill/file'), keptCopies()]).toEqual(['right', 'wrong']);
  expect([
    existsSync(gfidLinkOf(sink, gfidOf(5))),
    statSync(gfidLinkOf(sink, gfidOf(6))).nlink,
  ]).toEqual([false, 3]);
});

testOnBrick('after a failed rename, the file keeps its other name and its GFID link', async () => {
  const sound = { id: 5, content: 'sound' };
  const { sink, replace, read } = bricksWith(
    { 'krill/old': { id: 6, content: 'next' } },
    { 'krill/old': sound, 'krill/new': sound },
  );
  await replace('krill/old');
  expect([
    read('krill/old'),
    read('krill/new'),
    statSync(gfidLinkOf(sink, gfidOf(5))).nlink,
  ]).toEqual(['next', 'sound', 2]);
});

testOnBrick('a file whose attribute has a wrong GFID gets the right one', async () => {
  const file = { id: 5, content: 'same' };
  const { sink, replace } = bricksWith(
    { 'krill/file': file },
    { 'krill/file': { ...file, id: 9 } },
  );
  execFileSync('mv', [gfidLinkOf(sink, gfidOf(9)), gfidLinkOf(sink, gfidOf(5))]);
  await replace('krill/file');
  expect((await listGfids(sink, { trees: ['krill/file'] })).get('krill/file')).toBe(gfidOf(5));
});

testOnBrick('a brick reports the files that fail their check, and no others', async () => {
  const contents = {
    'sound.json': '{"a":"ü"}',
    'cut.json': '{"a',
    'empty.json': '',
    'bytes.json': '',
    text: '',
  };
  const files = Object.entries(contents).map(([name, content], at) => [
    `krill/${name}`,
    { id: 5 + at, content },
  ]);
  const brick = brickOnDisk({ ...directories, ...Object.fromEntries(files) });
  writeFileSync(join(brick, 'krill/bytes.json'), '"\xff"', 'latin1');
  const paths = [...Object.keys(contents), 'gone.json'].map((name) => `krill/${name}`);
  expect(await findDamagedFiles(paths, brick)).toEqual(paths.slice(1, 4));
  await expect(findDamagedFiles(['../etc/a.json'], brick)).rejects.toThrow('no file of the volume');
});
