import { execFileSync } from 'node:child_process';
import { readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  jest,
  test,
} from '@jest/globals';
import { checkData, findHalfDeleted, findRecentDamage } from '@krillmanager/krill-data';
import { isFull } from '@krillmanager/testkit/counts';
import type { Finished } from '@krillmanager/testkit/run-program';
import { killAt, timeoutMs, type Write } from './testing/killable.ts';
import { LoneKrill, renames } from './testing/lone-krill.ts';
import { changedCas, post, type WritingCall, writingCalls } from './testing/writing-calls.ts';

/** Tests work on copies of its data. */
let original: LoneKrill;
let krill: LoneKrill;
const ca = 'benchmark-0';

jest.setTimeout((isFull ? 20 : 2) * timeoutMs);

beforeAll(async () => {
  original = await LoneKrill.prepare();
  await original.restart();
  await original.process.kill();
});
beforeEach(async () => {
  krill = await LoneKrill.prepare(original);
  await krill.restart();
});
afterEach(() => krill.remove());
afterAll(() => original.remove());

const succeeds = async (line: string) =>
  expect(await krill.krillc(line)).toMatchObject({ code: 0, stderr: '' });

/** @returns the AS numbers of the ROAs */
async function publishesWhatItLists(): Promise<readonly number[]> {
  const roas: { asn: number; roa_objects: { uri: string }[] }[] = await krill.read(
    `cas/${ca}/routes`,
  );
  const listed = roas.flatMap((roa) => roa.roa_objects.map(({ uri }) => uri)).toSorted();
  expect(await krill.rests()).toBe(true);
  expect((await krill.published(ca))?.filter((uri) => uri.endsWith('.roa'))).toEqual(listed);
  return roas.map(({ asn }) => asn);
}

/** Lets the kernel answer a system call of the running Krill as strace's `inject` says. */
const withFault = <T>(fault: string, work: () => Promise<T>): Promise<T> =>
  krill.whileTraced(['-o', '/dev/null', '-e', `inject=${fault}`], work);

async function killWithin(line: string, write: Write): Promise<void> {
  await killAt(krill.root, write);
  expect((await krill.krillc(line)).code).not.toBe(0);
  await krill.process.kill();
}

const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1);
const newRoa = (asn: number) => `roas update --ca ${ca} --add 10.0.0.0/24=>${asn}`;

/** Objects of a command that was not saved appear only with the next change. */
async function expectNextChange(asn = 65_002): Promise<void> {
  await succeeds(newRoa(asn));
  expect(await publishesWhatItLists()).toContain(asn);
}

/** Adds a ROA during a fault. Krill must keep it if it has accepted it. */
async function expectWholeAfter(during: (add: () => Promise<Finished>) => Promise<Finished>) {
  const { code } = await during(() => krill.krillc(newRoa(65_001)));
  // Nobody restarts a Krill that goes on.
  if (krill.process.runs() && (await krill.krillc(newRoa(65_003))).code === 0)
    await publishesWhatItLists();
  await krill.restart();
  expect(await findRecentDamage(krill.data)).toEqual({ emptyFiles: [], gaps: [] });
  const listed = await publishesWhatItLists();
  if (code === 0) expect(listed).toContain(65_001);
  await expectNextChange();
}

// A command renames four files, and its publication five more.
test.each([
  ...upTo(isFull ? 16 : 6).map((call) => `${renames}:signal=KILL:when=${call}`),
  ...(isFull ? upTo(16) : [3]).map((call) => `${renames}:error=ENOENT:when=${call}`),
  // Only the pending command is renamed by this system call.
  'rename:error=ENOENT:when=1',
  ...upTo(isFull ? 24 : 1).map((call) => `fsync:error=EIO:when=${call}`),
])('after %s, Krill publishes what it lists', (fault) =>
  expectWholeAfter((add) => withFault(fault, add)),
);

test("a disk that is full at the last bytes of a file leaves Krill's data whole", () =>
  expectWholeAfter(async (add) => {
    const { size } = await stat(join(krill.data, `ca_objects/${ca}.json`));
    execFileSync('prlimit', [`--pid=${krill.process.pid}`, `--fsize=${size + 2000}`]);
    return add();
  }));

test('a task that may not be written neither stops Krill nor splits the command', async () => {
  const refused = await withFault(`${renames}:error=EACCES:when=3`, () => krill.krillc(newRoa(1)));
  expect(refused.stderr).toContain('Permission denied');
  await expectNextChange();
});

test('a CA whose first command was not stored is none', async () => {
  await killWithin('add --ca half', [1, '/cas/half']);
  await krill.restart();
  await succeeds('add --ca half');
});

test('a key rollover ends although the child has missed the revocation of its old key', async () => {
  await succeeds(`keyroll init --ca ${ca}`);
  await krill.rests();
  await killAt(krill.root, [1, '/cas/testbed/']);
  await krill.krillc(`keyroll activate --ca ${ca}`);
  expect(await krill.rests()).toBe(false);
  await krill.restart();
  expect(await krill.describe(ca)).toMatchObject({ keys: [['active']] });
});

const pendingCommands = async () =>
  (await readdir(join(krill.data, 'cas'))).filter((name) => /^pending-.*\.cmd$/.test(name));

describe('a pending command', () => {
  /** Kills Krill while it adds a ROA. @returns the path of the command's file */
  async function leavePending(asn: number, lastWrite: string): Promise<string> {
    await killWithin(newRoa(asn), [1, lastWrite]);
    const names = await pendingCommands();
    expect(names).toHaveLength(1);
    return join(krill.data, `cas/${names[0]}`);
  }

  // A brick that was absent may still have the first file, and GlusterFS renames by name.
  test('has another name than the dropped one before it', async () => {
    const dropped = await leavePending(65_001, '/cas/pending-');
    await krill.restart();
    expect(await leavePending(65_001, '/cas/pending-')).not.toBe(dropped);
  });

  test('that 1.4.0 has left is finished', async () => {
    await rename(await leavePending(65_001, '/ca_objects/'), `${krill.data}/cas/pending-${ca}.cmd`);
    await krill.restart();
    expect(await publishesWhatItLists()).toContain(65_001);
    expect(await pendingCommands()).toEqual([]);
  });

  test('is finished instead of a dropped one that a brick has brought back', async () => {
    const dropped = await leavePending(65_001, '/cas/pending-');
    const content = await readFile(dropped);
    await krill.restart();
    await leavePending(65_002, '/ca_objects/');
    await writeFile(dropped, content);
    await krill.restart();
    expect((await publishesWhatItLists()).filter((asn) => asn > 65_000)).toEqual([65_002]);
    expect(await pendingCommands()).toEqual([]);
  });

  test('that cannot be read does not stop the start', async () => {
    await writeFile(join(krill.data, `cas/pending-${ca}`), '{"half');
    await krill.restart();
    await expectNextChange();
  });
});

describe('only real state waits for the storage:', () => {
  const inodeOf = async (file: string) =>
    (await stat(join(krill.data, file)).catch(() => null))?.ino;
  const contact = `status/${ca}/repos-main.json`;

  test('a ROA is published after one task, and its last contact is saved afterwards', async () => {
    const trace = join(krill.root, 'trace');
    const before = await inodeOf(contact);
    await krill.whileTraced(['-o', trace, '-e', `trace=${renames},mkdir,rmdir`], async () => {
      await succeeds(newRoa(65_001));
      await krill.process.reaches(async () => (await inodeOf(contact)) !== before);
    });
    const calls = /^\d+ +(rename|mkdir|rmdir).*"\S*data\/+(\w+)[^"]*/gm;
    // The directories of a serial, the rsync tree, and what the start has left to do.
    const others = /dir.*repo\/rrdp|repo\/rsync|all_cas|status\/(?!benchmark-0\/repos)/;
    const made = [...(await readFile(trace, 'utf8')).matchAll(calls)].filter(
      ([call]) => !others.test(call),
    );
    const stores = 'cas ca_objects tasks cas tasks pubd_objects pubd_objects repo status';
    expect(made.map(([, call, store]) => `${call} ${store}`).toSorted()).toEqual(
      stores
        .split(' ')
        .map((store) => `rename ${store}`)
        .toSorted(),
    );
    expect(made.at(-1)?.[2]).toBe('status');
    const known = await krill.read(`cas/${ca}/repo/status`);
    await krill.restart();
    expect(await krill.read(`cas/${ca}/repo/status`)).toEqual(known);
  });

  test('regular tasks rewrite only what has changed', async () => {
    const runRegularTasks = async () => {
      await krill.process.kill();
      await rm(join(krill.data, 'tasks'), { recursive: true });
      await krill.restart();
      const files = [`ca_objects/${ca}.json`, `cas/${ca}/snapshot.json`];
      return Promise.all(files.map(async (file) => (await stat(join(krill.data, file))).mtimeMs));
    };
    const before = await runRegularTasks();
    expect(await runRegularTasks()).toEqual(before);
    await expectNextChange();
    expect((await runRegularTasks())[1]).not.toBe(before[1]);
  });

  test('a change that was staged before a kill gets its serial', async () => {
    const notification = () => readFile(join(krill.data, 'repo/rrdp/notification.xml'), 'utf8');
    const before = await notification();
    await killAt(krill.root, [1, '/pubd_objects/']);
    await krill.krillc(newRoa(65_001));
    expect([await krill.rests(), await notification()]).toEqual([false, before]);
    await krill.restart();
    expect(await notification()).not.toBe(before);
    expect(await publishesWhatItLists()).toContain(65_001);
  });
});

describe('names', () => {
  const addParent = (name: string) =>
    `parents add --ca ${ca} --parent ${name} --response <(children response --ca testbed --child again)`;
  const addAsChild = `children add --ca testbed --child again --asn AS1 --request <(parents request --ca ${ca})`;
  const [longParent, longCa] = ['p'.repeat(230), 'c'.repeat(252)];

  async function moveAndRename(from: string, to: string, name: string): Promise<void> {
    const text = await readFile(join(krill.data, from), 'utf8');
    await rm(join(krill.data, from));
    await writeFile(join(krill.data, to), text.replaceAll('"short"', `"${name}"`));
  }

  test('that are too long are refused, and the longest ones work', async () => {
    await succeeds(addAsChild);
    expect((await krill.krillc(addParent(longParent))).stderr).toContain('Shorten it by 18 ');
    expect((await krill.krillc(`add --ca ${longCa}`)).stderr).toContain('Shorten it by 21 ');
    await succeeds(`add --ca ${longCa.slice(21)}`);
    await succeeds(addParent(longParent.slice(18)));
    await succeeds('bulk sync');
    expect(await krill.rests()).toBe(true);
    await succeeds(`parents remove --ca ${ca} --parent ${longParent.slice(18)}`);
    await krill.restart();
    await expectNextChange();
  });

  test('a long parent that an earlier release left pending can be removed', async () => {
    await succeeds(addAsChild);
    await killWithin(addParent('short'), [1, '/ca_objects/']);
    const [pending] = await pendingCommands();
    await moveAndRename(`cas/${pending}`, `cas/pending-${ca}`, longParent);
    await krill.restart();
    await succeeds(`parents remove --ca ${ca} --parent ${longParent}`);
    await expectNextChange();
  });

  test('a long CA that an earlier release accepted can be deleted', async () => {
    await succeeds('add --ca short');
    await moveAndRename('cas/short/command-0.json', 'cas/short/command-0.json', longCa);
    await rename(join(krill.data, 'cas/short'), join(krill.data, 'cas', longCa));
    await krill.restart();
    await succeeds('bulk sync');
    await expectNextChange();
    expect((await checkData(krill.data, false)).missingKeys).toEqual([]);
    await succeeds(`delete --ca ${longCa}`);
  });

  test("a CA may be named like another CA's pending command", async () => {
    await succeeds(`add --ca pending-${ca}`);
    await expectNextChange();
  });

  test('requests for unknown names leave nothing behind', async () => {
    const locks = () => readdir(join(krill.data, '.locks'), { recursive: true });
    const before = await locks();
    for (const number of upTo(isFull ? 10_000 : 20)) {
      for (const path of ['rfc6492', 'rfc8181'])
        await post(`/${path}/unknown-${number}`).send(krill);
    }
    expect((await locks()).length).toBe(before.length);
    await expectNextChange();
  });
});

describe('a deletion', () => {
  async function expectFreeName(): Promise<void> {
    await succeeds(`add --ca ${ca}`);
    expect(await readdir(join(krill.data, 'ca_objects'))).not.toContain(`${ca}.json`);
    expect(await findHalfDeleted(krill.data, [ca])).toEqual([]);
  }

  test.each(['/cas/testbed/', `/ca_objects/${ca}`])(
    'that is killed at %s is found, and can be finished',
    async (path) => {
      await killWithin(`delete --ca ${ca}`, [1, path]);
      await krill.restart();
      expect(await findHalfDeleted(krill.data, [ca, 'testbed'])).toEqual([ca]);
      await succeeds(`delete --ca ${ca}`);
      await expectFreeName();
    },
  );

  test('that an earlier release left half done gives the next CA no objects', async () => {
    await rm(join(krill.data, 'cas', ca), { recursive: true });
    await krill.restart();
    await expectFreeName();
  });
});

describe('a kill leaves it done, undone or repeatable:', () => {
  const stateOf = (which: LoneKrill) => Promise.all(changedCas.map((each) => which.describe(each)));
  type States = Record<'before' | 'after', unknown>;

  /** @returns false if the call and its tasks have fewer writes */
  async function killOnce(call: WritingCall, nth: number, { before, after }: States) {
    const copy = await LoneKrill.prepare(original);
    try {
      await copy.restart();
      await killAt(copy.root, [nth, '/data/']);
      const isAccepted = await call.send(copy);
      if (await copy.rests()) return false;
      await copy.restart();
      expect(await findRecentDamage(copy.data)).toEqual({ emptyFiles: [], gaps: [] });
      const found = await stateOf(copy);
      if (!isAccepted && !isDeepStrictEqual(found, after)) {
        const isReported = (await findHalfDeleted(copy.data, changedCas)).length > 0;
        if (!call.hasSteps && !isReported) expect([nth, found]).toEqual([nth, before]);
        expect([nth, await call.send(copy), await copy.rests()]).toEqual([nth, true, true]);
      }
      expect([nth, await stateOf(copy)]).toEqual([nth, after]);
      return true;
    } finally {
      await copy.remove();
    }
  }

  // The later calls sign objects, and each signature needs a new key.
  const calls = isFull ? writingCalls : writingCalls.slice(0, 5);

  test.each(calls.map((call) => [call.name, call] as const))('%s', async (_, call) => {
    const before = await stateOf(krill);
    expect([await call.send(krill), await krill.rests()]).toEqual([true, true]);
    const states = { before, after: await stateOf(krill) };
    await krill.process.kill();
    // Krill mostly waits for its next look at the tasks, so several copies run at once.
    const lanes = 4;
    const killFrom = async (first: number): Promise<void> => {
      for (let nth = first; await killOnce(call, nth, states);) nth += lanes;
    };
    try {
      // The second write of a command changes the objects.
      expect(await killOnce(call, 2, states)).toBe(true);
      const ends = await Promise.allSettled(isFull ? upTo(lanes).map(killFrom) : []);
      for (const end of ends) if (end.status === 'rejected') throw end.reason;
    } finally {
      [original, krill] = [krill, original];
    }
  });
});
