import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type HeldProcess, heldProcesses, heldWatch } from './held-processes.ts';

const mounts = `22 1 8:1 / / rw - ext4 /dev/sda1 rw
40 22 0:51 / /volume rw - fuse.glusterfs km-10-0-0-1:/krillmanager rw
`;
const elsewhere = '77 1 0:77 / / rw - overlay overlay rw\n';
const bound = `${elsewhere}78 77 0:51 /krill /var/krill rw - fuse.glusterfs km-10-0-0-1:/krillmanager rw\n`;

let proc: string;
beforeEach(async () => {
  proc = temporaryDirectory();
  await process1(mounts);
});

const process1 = (mountinfo: string) => thread('1', '1', { ...living, mountinfo });

interface Thread {
  readonly state: string;
  readonly flags: number;
  readonly pending: string;
  readonly mountinfo: string;
}
const living: Thread = {
  state: 'S',
  flags: 0x400000,
  pending: '0000000000000000',
  mountinfo: bound,
};
/** A thread during a call, with SIGKILL pending until the call ends. */
const killed: Thread = { ...living, state: 'D', pending: '0000000000000100' };
/** A thread that closes its files. */
const exiting: Thread = { ...living, state: 'D', flags: 0x400004 };
/** The remains of a first thread while other threads still run. */
const ended: Thread = { ...living, state: 'Z', flags: 0x400004, mountinfo: '' };

/** Any program can give itself such a name. */
const name = 'cat) D 1 (';

async function thread(pid: string, tid: string, given: Thread): Promise<void> {
  const { state, flags, pending, mountinfo } = given;
  const stat = `${tid} (${name}) ${state} 1 1 1 0 -1 ${flags} 0 0 0 0 0 0 0 0 20 0 1 0 4711 0 0\n`;
  for (const path of tid === pid ? [pid, `${pid}/task/${tid}`] : [`${pid}/task/${tid}`]) {
    await mkdir(join(proc, path), { recursive: true });
    await writeFile(join(proc, path, 'stat'), stat);
    await writeFile(join(proc, path, 'status'), `Name:\tx\nSigPnd:\t${pending}\nShdPnd:\t0\n`);
    await writeFile(join(proc, path, 'mountinfo'), mountinfo);
  }
}

const held = [{ id: '42:4711', name: `${name} (42)` }];

test.each<[string, readonly Thread[], boolean]>([
  ['one that does its work', [living], false],
  ['one that waits for the volume, and lives', [{ ...living, state: 'D' }], false],
  ['one that was killed in the middle of a call', [killed], true],
  ['one that closes its files', [exiting], true],
  ['one whose first thread has ended, and another not', [ended, exiting], true],
  ['one that only nobody has asked for the end of', [ended], false],
  ['another signal is no end', [{ ...killed, pending: '0000000000004000' }], false],
  ['one that does not see the volume', [{ ...killed, mountinfo: elsewhere }], false],
  ['one of the machine itself', [{ ...killed, mountinfo: mounts }], false],
])('%s', async (_what, threads, isHeld) => {
  for (const [at, each] of threads.entries()) await thread('42', `${42 + at}`, each);
  expect(await heldProcesses('/volume', proc)).toEqual(isHeld ? held : []);
});

test('without a mount no process is held', async () => {
  await thread('42', '42', killed);
  expect(await heldProcesses('/other', proc)).toEqual([]);
});

test('a process that ends during the look is ignored', async () => {
  await mkdir(join(proc, '43'));
  expect(await heldProcesses('/volume', proc)).toEqual([]);
});

const cat: HeldProcess = { id: '7:100', name: 'cat (7)' };
const krill: HeldProcess = { id: '8:100', name: 'krill (8)' };
const anotherCat: HeldProcess = { id: '7:900', name: 'cat (7)' };

/** For each look: its time in seconds, the processes found, and the message. */
type Poll = readonly [atS: number, seen: readonly HeldProcess[], output: string | null];

test.each<[string, readonly Poll[]]>([
  [
    'nobody is held',
    [
      [0, [], null],
      [100, [], null],
    ],
  ],
  [
    'one that ends within its time',
    [
      [0, [cat], null],
      [44, [cat], null],
      [50, [], null],
    ],
  ],
  [
    'one that is held',
    [
      [0, [cat], null],
      [45, [cat], 'cat (7)'],
    ],
  ],
  [
    'one held again and again, never for long',
    [
      [0, [cat], null],
      [30, [], null],
      [60, [cat], null],
    ],
  ],
  [
    'each with its own time',
    [
      [0, [cat], null],
      [40, [krill], null],
      [60, [krill], null],
      [85, [krill], 'krill (8)'],
    ],
  ],
  [
    'another process of the same number',
    [
      [0, [cat], null],
      [45, [anotherCat], null],
    ],
  ],
])('%s', async (_what, polls) => {
  for (const [at, output] of await saidBy(polls)) expect(at).toEqual(output);
});

async function saidBy(polls: readonly Poll[]): Promise<readonly [string | null, string | null][]> {
  let now = 0;
  let seen: readonly HeldProcess[] = [];
  const watch = heldWatch(
    async () => seen,
    45_000,
    () => now,
  );
  const all: [string | null, string | null][] = [];
  for (const [atS, found, output] of polls) {
    now = atS * 1000;
    seen = found;
    all.push([await watch.tooLong(), output]);
  }
  return all;
}

test('a process that a new mount did not free causes no second mount; another process does', async () => {
  let now = 0;
  let seen = [cat];
  const watch = heldWatch(
    async () => seen,
    45_000,
    () => now,
  );
  await watch.tooLong();
  now = 60_000;
  expect(await watch.tooLong()).toBe('cat (7)');
  watch.done();
  seen = [cat, krill];
  expect(await watch.tooLong()).toBeNull();
  now = 70_000;
  expect(await watch.tooLong()).toBeNull();
  now = 120_000;
  expect(await watch.tooLong()).toBe('krill (8)');
});

test('processes are checked every few seconds, for any number of calls', async () => {
  let now = 0;
  let polls = 0;
  const poll = async (): Promise<readonly HeldProcess[]> => {
    polls += 1;
    return [];
  };
  const watch = heldWatch(poll, 45_000, () => now);
  for (; now < 10_000; now += 250) await watch.tooLong();
  expect(polls).toBe(2);
});
