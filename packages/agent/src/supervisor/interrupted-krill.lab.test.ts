import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { askForSerial, findEmptyFiles, takeUpTasks } from '@krillmanager/krill-data';
import { isFull } from '../../../testkit/src/counts.ts';
import { eventually } from '../../../testkit/src/proof/until.ts';
import { type Finished, runProgram } from '../../../testkit/src/run-program.ts';

const cargoTool = fileURLToPath(new URL('../../../../scripts/cargo-tool', import.meta.url));
/** Another directory with krill and krillc shows what a Krill without our patches does. */
const programs =
  process.env['KRILL_PROGRAMS'] ?? execFileSync(cargoTool, ['krill'], { encoding: 'utf8' }).trim();
/** The first start makes some forty keys. */
const patienceMs = 120_000;
let root: string;
let krill: ChildProcess;
let ended: Promise<unknown>;

jest.setTimeout(2 * patienceMs);

/** With more than five CAs, a starting Krill does not compare them with their repository. */
const configuration = () => `data_dir = "${root}/data/"
log_type = "stderr"
log_level = "error"
pid_file = "${root}/krill.pid"
unix_socket = "${root}/krill.sock"
service_uri = "https://krill.lab/"
admin_token = "alone"
bgp_riswhois_enabled = false
unix_users = { root = "admin" }
[testbed]
rrdp_base_uri = "https://rrdp.lab/rrdp/"
rsync_jail = "rsync://rsync.lab/repo/"
ta_aia = "rsync://rsync.lab/ta/ta.cer"
ta_uri = "https://rrdp.lab/ta/ta.cer"
[benchmark]
cas = 5
ca_roas = 1
`;

const krillc = (...argv: readonly string[]) =>
  runProgram(`${programs}/krillc`, ['--format', 'json', ...argv], {
    env: { KRILL_CLI_SERVER: `unix://${root}/krill.sock` },
    deadlineMs: patienceMs,
  });

/** In a network of its own, and as the supervisor starts it. */
async function start(): Promise<void> {
  const script = `ip link set lo up; trap '' XFSZ; exec ${programs}/krill -c ${root}/krill.conf`;
  krill = spawn('unshare', ['--net', 'sh', '-c', script], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  ended = once(krill, 'exit');
  await eventually(
    () => krillc('health'),
    ({ code }) => code === 0,
    patienceMs,
  );
}

async function restart(): Promise<void> {
  krill.kill('SIGKILL');
  await ended;
  const data = join(root, 'data');
  await takeUpTasks(data);
  await askForSerial(data, new AbortController().signal);
  await start();
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'krill-'));
  await writeFile(join(root, 'krill.conf'), configuration());
  await start();
  await publishesWhatItLists();
});

afterAll(async () => {
  krill.kill('SIGKILL');
  await ended;
  await rm(root, { recursive: true });
});

/** @returns the AS numbers of the ROAs */
async function publishesWhatItLists(): Promise<readonly number[]> {
  const read = async (...argv: readonly string[]) => JSON.parse((await krillc(...argv)).stdout);
  const roas: { asn: number; roa_objects: { uri: string }[] }[] = await read(
    ...['roas', 'list', '--ca', 'benchmark-0'],
  );
  const listed = roas.flatMap((roa) => roa.roa_objects.map(({ uri }) => uri)).toSorted();
  const published = async (): Promise<readonly string[]> => {
    const shown = await read('pubserver', 'publishers', 'show', '--publisher', 'benchmark-0');
    const files: { uri: string }[] = shown.current_files;
    return files.map(({ uri }) => uri).filter((uri) => uri.endsWith('.roa'));
  };
  const told = (found: readonly string[]) => `${found.length} published, ${listed.length} listed`;
  await eventually(published, (found) => `${found.toSorted()}` === `${listed}`, 10_000, told);
  return roas.map(({ asn }) => asn);
}

/** Lets the kernel answer a system call of the running Krill as strace's `inject` says. */
async function withFault<T>(fault: string, work: () => Promise<T>): Promise<T> {
  const argv = ['-f', '-o', '/dev/null', '-e', `inject=${fault}`, '-p', String(krill.pid)];
  const strace = spawn('strace', argv, { stdio: ['ignore', 'ignore', 'pipe'] });
  const over = once(strace, 'exit');
  await once(strace.stderr, 'data');
  const result = await work();
  // Krill publishes within a second.
  await Promise.race([ended, sleep(2000)]);
  strace.kill();
  await over;
  return result;
}

const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1);

/** A command renames four files, and its publication some ten more. */
const faults = [
  ...upTo(isFull ? 16 : 6).map((call) => `rename,renameat,renameat2:signal=KILL:when=${call}`),
  ...upTo(isFull ? 24 : 1).map((call) => `fsync:error=EIO:when=${call}`),
];

let asn = 65_000;

function addRoa(): Promise<Finished> {
  asn += 1;
  return krillc('roas', 'update', '--ca', 'benchmark-0', '--add', `10.0.0.0/24 => ${asn}`);
}

/** Adds a ROA during a fault. Krill must keep it if it has accepted it. */
async function expectWholeAfter(during: (add: typeof addRoa) => Promise<Finished>) {
  const { code } = await during(addRoa);
  await restart();
  expect(await findEmptyFiles(join(root, 'data'))).toEqual([]);
  const listed = await publishesWhatItLists();
  if (code === 0) expect(listed).toContain(asn);
  // Objects of a command that was not saved appear only with the next change.
  expect(await addRoa()).toMatchObject({ code: 0 });
  await publishesWhatItLists();
}

test.each(faults)('after %s, Krill publishes what it lists', (fault) =>
  expectWholeAfter((add) => withFault(fault, add)),
);

test('a CA whose first command was not stored is none', async () => {
  const fault = 'rename,renameat,renameat2:signal=KILL:when=3';
  await withFault(fault, () => krillc('add', '--ca', 'half'));
  await restart();
  await sleep(1000);
  expect(await krillc('add', '--ca', 'half')).toMatchObject({ code: 0 });
});

test("a disk that is full at the last bytes of a file leaves Krill's data whole", () =>
  expectWholeAfter(async (add) => {
    const { size } = await stat(join(root, 'data/ca_objects/benchmark-0.json'));
    execFileSync('prlimit', [`--pid=${krill.pid}`, `--fsize=${size + 2000}`]);
    return add();
  }));
