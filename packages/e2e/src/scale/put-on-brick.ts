/**
 * Runs on a host of the lab: put-on-brick.ts ARCHIVE BRICK SEED COMMANDS [CAS]. It unpacks a registry as
 * krill/data-restored of the brick, as GlusterFS would store it. Through the volume, that takes up to
 * half an hour. With the same seed, the files have the same ids on all bricks.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';

const [archive = '', brick = '', seed = '', commands = '', withHistory] = process.argv.slice(2);
const data = `${brick}/krill/data-restored`;
const oldCas = Number(withHistory ?? 10);

const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));
const writeJson = (file: string, value: object): void =>
  writeFileSync(file, JSON.stringify(value, null, 2), { mode: 0o600 });

const historyOf = (ca: string): object[] =>
  readdirSync(ca)
    .filter((name) => name.startsWith('command-'))
    .map((_, version) => readJson(`${ca}/command-${version}.json`));

/** Repeats a change before the CA's snapshot, and renumbers all that follows. */
function lengthenHistory(ca: string, change: object, times: number): void {
  const snapshot = readJson(`${ca}/snapshot.json`);
  const old = { ...change, handle: snapshot.handle, time: '2021-01-01T00:00:00Z' };
  const real = historyOf(ca);
  const history = [
    real.slice(0, snapshot.version),
    Array(times).fill(old),
    real.slice(snapshot.version),
  ].flat();
  for (const [version, command] of history.entries())
    writeJson(`${ca}/command-${version}.json`, { ...command, version });
  writeJson(`${ca}/snapshot.json`, { ...snapshot, version: snapshot.version + times });
}

const ofParent = execFileSync('getfattr', [
  '--absolute-names',
  '-d',
  '-m-',
  '-ehex',
  dirname(data),
]).toString();
const inherited = (name: string): string =>
  new RegExp(`^trusted.${name}=.*\n`, 'm').exec(ofParent)?.[0] ?? '';
const [layout, times] = [inherited('glusterfs.dht'), inherited('glusterfs.mdata')];

const handleOf = (id: string): string =>
  id.replace(/((..)(..).{4})(.{4})(.{4})(.{4})/, '$2/$3/$1-$4-$5-$6-');

/** Gives each entry its second name, by its id. Yields its attributes for setfattr. */
function* register(path: string, isDirectory: boolean, parentId: string): Iterable<string> {
  const id = hash('md5', seed + path);
  const handle = `${brick}/.glusterfs/${handleOf(id)}`;
  mkdirSync(dirname(handle), { recursive: true });
  if (isDirectory) symlinkSync(`../../${handleOf(parentId)}/${basename(path)}`, handle);
  else linkSync(path, handle);
  yield `# file: ${path}\ntrusted.gfid=0x${id}\n${times}${isDirectory ? layout : ''}\n`;
  for (const entry of isDirectory ? readdirSync(path, { withFileTypes: true }) : [])
    yield* register(join(path, entry.name), entry.isDirectory(), id);
}

mkdirSync(data);
execFileSync('tar', [
  '-xf',
  archive,
  '-C',
  data,
  '--strip-components=1',
  '--exclude=data/status',
  'data',
]);
// make-registry ends by adding one ROA.
const roaChange = historyOf(`${data}/cas/benchmark-0`).at(-1) ?? {};
for (let ca = 0; Number(commands) > 0 && ca < oldCas; ca += 1)
  lengthenHistory(`${data}/cas/benchmark-${ca}`, roaChange, Math.ceil(Number(commands) / oldCas));
execFileSync('chown', ['-R', '1012:1012', data]);
const attributes = [...register(data, true, inherited('gfid').trim().slice(-32))];
execFileSync('setfattr', ['--restore=-'], { input: attributes.join('') });
