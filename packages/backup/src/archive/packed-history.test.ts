import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { exportAtQuietMoment } from '@krillmanager/krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { makeBackup } from './make-backup.ts';
import { openBackup } from './open-backup.ts';
import { openPackedHistory } from './packed-history.ts';

/** A brick with one CA of 1,100 commands, and its first backup. */
async function backedUpOnce() {
  const root = temporaryDirectory();
  const [volume, cache, file] = [join(root, 'brick'), join(root, 'cache'), join(root, 'b.tgz')];
  const data = join(volume, 'krill/data');
  const put = (path: string, content: object): void => {
    mkdirSync(dirname(join(volume, path)), { recursive: true });
    writeFileSync(join(root, 'new'), JSON.stringify(content));
    renameSync(join(root, 'new'), join(volume, path));
  };
  for (const path of ['cluster.json', 'config/a', 'tls/a', 'krill/guard/a', 'krill/ta/a'])
    put(path, {});
  for (let n = 0; n < 1100; n += 1) put(`krill/data/cas/a/command-${n}.json`, { n });
  put('krill/data/cas/a/snapshot.json', { version: 1090 });
  /** It has to equal the data. @returns the number of commands that were taken from the cache */
  const backUp = async (meanwhile = (): void => undefined): Promise<number> => {
    const history = await openPackedHistory(cache, data);
    const reused = history.packed.size;
    meanwhile();
    const krill = exportAtQuietMoment(data, history.packed);
    const about = { configuration: null, release: '1', cluster: 'c', now: new Date() };
    await makeBackup(file, { krill, history, volume, ...about, progress: () => undefined });
    const opened = await openBackup(file, temporaryDirectory());
    execFileSync('diff', ['-r', data, opened.data]);
    return reused;
  };
  expect(await backUp()).toBe(0);
  const cached = (ending: string): string =>
    join(cache, readdirSync(cache).find((name) => name.endsWith(ending)) ?? '');
  return { data, file, put, backUp, cached };
}

test('the next backup takes the old commands as they are, and is one plain archive', async () => {
  const { backUp, put, file } = await backedUpOnce();
  put('krill/data/cas/a/command-1100.json', {});
  expect(await backUp()).toBe(1069);
  const names = execFileSync('sh', ['-c', 'zcat "$0" | tar -t', file]);
  expect(names.toString().match(/command-\d+/g)).toHaveLength(1101);
});

test('a command that a restore has replaced is packed again', async () => {
  const { backUp, put } = await backedUpOnce();
  put('krill/data/cas/a/command-7.json', { n: 8 });
  expect([await backUp(), await backUp()]).toEqual([0, 1069]);
});

test('a backup leaves the part that another one is writing', async () => {
  const { backUp, cached } = await backedUpOnce();
  const other = join(dirname(cached('.tgz')), '1.new');
  writeFileSync(other, 'begun');
  await backUp();
  expect(readFileSync(other, 'utf8')).toBe('begun');
});

test('commands after an older snapshot are read again', async () => {
  const { backUp, put } = await backedUpOnce();
  put('krill/data/cas/a/snapshot.json', { version: 500 });
  expect(await backUp()).toBe(0);
});

test.each(['.tgz', '.json'])(
  'a corrupt %s of the cache does not reach a backup',
  async (ending) => {
    const { backUp, cached } = await backedUpOnce();
    const bytes = readFileSync(cached(ending));
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 9) ^ 1, bytes.length - 9);
    writeFileSync(cached(ending), bytes);
    expect(await backUp()).toBe(0);
  },
);

test('the commands of a CA that is deleted meanwhile do not reach a backup', async () => {
  const { backUp, data } = await backedUpOnce();
  const remove = () => rmSync(join(data, 'cas/a'), { recursive: true });
  await expect(backUp(remove)).rejects.toThrow('has changed meanwhile');
});
