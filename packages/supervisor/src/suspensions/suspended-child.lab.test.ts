import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { type KrillTransport, krillApi, overSocket } from '@krillmanager/krill-api';
import { ChildCertificates, readCertifiedKeys } from '@krillmanager/krill-data';
import { krillPathsBelow } from '../paths.ts';
import { timeoutMs } from '../testing/killable.ts';
import { krillBuild } from '../testing/krill-build.ts';
import { LoneKrill } from '../testing/lone-krill.ts';
import { StaleSuspensions } from './stale-suspensions.ts';

// Each test begins with a child that was suspended and unsuspended. Its parent has 10.0.0.0/24.
// Krill is unpatched, unless a test says otherwise.

const unpatched = `${krillBuild('unpatched').programs}/krill`;

let original: LoneKrill;
let krill: LoneKrill;
const [parent, child] = ['benchmark-0', 'benchmark-1'];
const ofChild = `--ca ${parent} --child ${child}`;
const never = new AbortController().signal;
const nothing = { faults: [], notes: [] };

jest.setTimeout(timeoutMs);

async function run(...lines: string[]): Promise<void> {
  for (const line of lines) {
    expect(await krill.krillc(line)).toMatchObject({ code: 0 });
    await krill.rests();
  }
}

const adopt = (by: string, ca: string, prefix: string) =>
  run(
    `children add --ca ${by} --child ${ca} --ipv4 ${prefix} --request <(parents request --ca ${ca})`,
    `parents add --ca ${ca} --parent ${by} --response <(children response --ca ${by} --child ${ca})`,
  );

beforeAll(async () => {
  original = await LoneKrill.prepare();
  krill = original;
  krill.program = unpatched;
  await krill.restart();
  await run(`parents remove --ca ${child} --parent testbed`);
  await adopt(parent, child, '10.0.0.0/24');
  await run(`children suspend ${ofChild}`, `children unsuspend ${ofChild}`);
  await krill.process.kill();
});
beforeEach(async () => {
  krill = await LoneKrill.prepare(original);
  krill.program = unpatched;
  await krill.restart();
});
afterEach(() => krill.remove());
afterAll(() => original.remove());

const recordFile = () => `${krill.root}/child-repair.json`;

/** As a new supervisor. */
function supervisor(through = (send: KrillTransport) => send) {
  const paths = { ...krillPathsBelow(krill.root), data: krill.data, childRepair: recordFile() };
  const api = krillApi(through(overSocket(krill.socket, timeoutMs)));
  const can = { keepsUnsuspended: krill.program !== unpatched };
  const suspensions = new StaleSuspensions({ paths, api, can, log: () => undefined }, never);
  return async () => {
    await suspensions.poll();
    await krill.rests();
    return suspensions.findings;
  };
}

const rollKey = (ca: string) => run(`keyroll init --ca ${ca}`, `keyroll activate --ca ${ca}`);
const transfer = () => run(`children update --ca testbed --child ${parent} --ipv4 10.0.0.0/25`);
const commands = () => readdirSync(`${krill.data}/cas/${parent}`).length;

/** Whether the parent publishes a certificate for each key of the child, signed by its own key. */
async function isCertified(): Promise<boolean> {
  const { current_files: files } = await krill.read(`pubd/publishers/${parent}`);
  const issuers = await readCertifiedKeys(krill.data, parent);
  const keys = await readCertifiedKeys(krill.data, child);
  expect(keys).not.toEqual([]);
  return keys.every(({ id }) => {
    const file = files.find(({ uri }: { uri: string }) => uri.endsWith(`/${id}.cer`));
    const issued = file && new X509Certificate(Buffer.from(file.base64, 'base64'));
    return issuers.some(({ certificate }) =>
      issued?.verify(new X509Certificate(certificate).publicKey),
    );
  });
}

const events = [
  ['a key rollover', () => rollKey(parent)],
  ['a transfer', transfer],
] as const;

test.each(events)('the child keeps its certificate at %s', async (_, event) => {
  const [poll, before] = [supervisor(), await krill.describe(parent)];
  expect(await poll()).toEqual(nothing);
  expect(await krill.describe(parent)).toEqual(before);
  await event();
  expect(await isCertified()).toBe(true);
  await run('bulk refresh');
  const count = commands();
  expect([await poll(), commands()]).toEqual([nothing, count]);
  expect(await krill.read('bulk/cas/issues')).toEqual({ cas: {} });
});

test.each(events)('the patched Krill needs no repair before %s', async (_, event) => {
  krill.program = 'krill';
  await krill.restart();
  const count = commands();
  expect([await supervisor()(), commands()]).toEqual([nothing, count]);
  await event();
  expect(await isCertified()).toBe(true);
});

// If the first expectation fails, Krill has repaired its fault, and this folder can go.
test.each(events)('a certificate that was lost at %s comes back', async (_, event) => {
  await event();
  expect(await isCertified()).toBe(false);
  const poll = supervisor();
  expect(await poll()).toMatchObject({ faults: [] });
  expect(await isCertified()).toBe(true);
});

test('a child with resources that the parent has lost is named until they are corrected', async () => {
  await transfer();
  const poll = supervisor();
  expect((await poll()).notes).toEqual([expect.stringContaining(`children update ${ofChild}`)]);
  await run(`children update ${ofChild} --ipv4 10.0.0.0/25`);
  expect(await poll()).toEqual(nothing);
  await rollKey(parent);
  expect(await isCertified()).toBe(true);
});

test('a suspended child stays suspended, and is repaired once it has called', async () => {
  const poll = supervisor();
  await run(`children suspend ${ofChild}`);
  expect([await poll(), await isCertified()]).toEqual([nothing, false]);
  await run('bulk refresh');
  await poll();
  await rollKey(parent);
  expect(await isCertified()).toBe(true);
});

test('with two resource classes, the child is named, and gets each lost certificate back', async () => {
  await adopt('benchmark-2', parent, '10.0.2.0/24');
  const poll = supervisor();
  expect((await poll()).notes).toEqual([expect.stringContaining('several resource classes')]);
  await rollKey(parent);
  expect(await isCertified()).toBe(false);
  await poll();
  expect(await isCertified()).toBe(true);
  await rollKey(child);
  expect(await poll()).toEqual(nothing);
});

test('a loss that only a key rollover of the child repairs is a fault until then', async () => {
  await run(`children update ${ofChild} --ipv4 10.0.0.0/25`);
  await rollKey(parent);
  const poll = supervisor();
  expect((await poll()).faults).toMatchObject([
    { code: 'child-certificate-lost', what: expect.stringContaining(`${child} of CA ${parent}`) },
  ]);
  await rollKey(child);
  expect([await poll(), await isCertified()]).toEqual([nothing, true]);
});

test.each([
  ['at risk', 1, async () => undefined],
  ['at risk', 2, async () => undefined],
  ['without a certificate', 1, () => rollKey(parent)],
  ['without a certificate', 2, () => rollKey(parent)],
])('the repair of a child %s survives a crash after call %i', async (_, calls, prepare) => {
  await prepare();
  const before = (await krill.describe(parent)).children;
  let left = calls;
  const dying =
    (send: KrillTransport): KrillTransport =>
    async (path, method, body) => {
      const answer = left > 0 ? await send(path, method, body) : null;
      if (method !== 'GET') left -= 1;
      if (answer === null || left <= 0) throw new Error('Krill does not answer');
      return answer;
    };
  const poll = supervisor(dying);
  await poll();
  expect((await poll()).faults).toMatchObject([{ code: 'child-certificate-lost' }]);
  await krill.restart();
  expect(await supervisor()()).toEqual(nothing);
  expect([(await krill.describe(parent)).children, existsSync(recordFile())]).toEqual([
    before,
    false,
  ]);
  await rollKey(parent);
  expect(await isCertified()).toBe(true);
});

test('a child that the operator removes at that moment does not come back', async () => {
  const poll = supervisor((send) => async (path, method, body) => {
    if (method === 'DELETE') await run(`children remove ${ofChild}`);
    return send(path, method, body);
  });
  await poll();
  expect([await poll(), (await krill.describe(parent)).children]).toEqual([nothing, {}]);
});

test("Krill's snapshot shows the same as its commands", async () => {
  const find = () => new ChildCertificates(krill.data, parent).findStale();
  const pending = `${krill.data}/tasks/pending`;
  for (const isLost of [false, true]) {
    if (isLost) await rollKey(parent);
    const found = await find();
    expect(found).toMatchObject([{ child, isLost, keys: 1, classes: 1 }]);
    const task = readdirSync(pending).find((name) => name.includes('snapshot')) ?? '';
    renameSync(`${pending}/${task}`, `${pending}/${task.replace(/^\d+/, `${Date.now()}`)}`);
    await krill.rests();
    const { version } = JSON.parse(
      readFileSync(`${krill.data}/cas/${parent}/snapshot.json`, 'utf8'),
    );
    expect([await find(), version]).toEqual([found, commands() - 1]);
  }
});
