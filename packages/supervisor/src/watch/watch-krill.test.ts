import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { waitUntil } from '@krillmanager/testkit/until';
import { answersOfKrill } from '../testing/answers-of-krill.ts';
import { KrillStage } from '../testing/krill-stage.ts';

let stage: KrillStage;

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

const troubles = async (): Promise<string> =>
  readFile(stage.paths.troubles, 'utf8').catch(() => '');

test('a serial that a killed Krill did not write is published by the next one', async () => {
  const left = answersOfKrill({ recorded: 11, written: 10, at: '2026-12-01T12:00:00Z' });
  for (const [path, text] of left) await stage.answers(path, text);
  await stage.published(left.get('/rrdp/notification.xml') ?? '');
  const { supervisor } = await stage.running();
  await supervisor.says('Krill is at serial 11, but its files are at serial 10: publishing again');
  const asked = async () => (await stage.log()).includes('POST /api/v1/pubd/delete');
  await waitUntil(asked, 'the request');
});

test('a Krill that ends repeatedly is reported, until one runs for a while', async () => {
  await stage.initialised();
  await stage.program('krill', '#!/bin/sh\nexit 7\n');
  expect(await stage.start().ended).toBe(7);
  expect(await troubles()).not.toContain('keeps crashing');
  expect(await stage.start().ended).toBe(7);
  expect(await troubles()).toContain('Krill keeps crashing, 2 times so far (exit code 7)');
  await stage.program('krill', '#!/bin/sh\nexec sleep 60\n');
  await rm(stage.paths.troubles);
  const supervisor = stage.start();
  await waitUntil(async () => (await troubles()).includes('2 times so far'), 'what went before');
  // A real Krill does its tasks.
  await rm(join(stage.paths.data, 'tasks'), { recursive: true });
  const answers = answersOfKrill({});
  for (const [path, text] of answers) await stage.answers(path, text);
  await stage.published(answers.get('/rrdp/notification.xml') ?? '');
  await waitUntil(async () => (await troubles()).includes('"faults":[]'), 'the end of it');
  supervisor.kill('SIGTERM');
  expect(await supervisor.ended).toBe(0);
  expect(existsSync(stage.paths.troubles)).toBe(false);
});

async function putEmpty(...files: readonly string[]): Promise<void> {
  for (const file of files.map((each) => join(stage.paths.data, each))) {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, '');
  }
}

/** Krill needs none of these, or makes them again. */
const harmless = ['.tmp/a.json', 'status/ca/repos-main.json', 'cas/.locks/ca/lockfile.lock'];

test('a Krill that ends repeatedly on empty files is refused, with their names', async () => {
  await stage.initialised();
  await putEmpty('cas/ca/command-7.json', 'pubd_objects/0/wal-9.json', ...harmless);
  await stage.program('krill', '#!/bin/sh\nexit 1\n');
  expect(await stage.start().ended).toBe(1);
  stage.start();
  expect(await stage.refusal()).toMatchObject({
    because:
      'its data is damaged: cas/ca/command-7.json and one other file are empty, and deleting empty files does not repair it',
    todo: expect.stringContaining('krillmanager restore'),
  });
  expect(JSON.parse(await troubles())).toMatchObject({
    faults: [],
    damage:
      'cas/ca/command-7.json and one other file are empty, and deleting empty files does not repair it',
  });
});

test('empty files are also found if Krill runs with them', async () => {
  const answers = answersOfKrill({});
  for (const [path, text] of answers) await stage.answers(path, text);
  await stage.published(answers.get('/rrdp/notification.xml') ?? '');
  await putEmpty('keys/6A0D', ...harmless);
  await stage.running();
  await waitUntil(async () => (await troubles()).includes('keys/6A0D is empty'), 'the report');
});

test.each([
  ['kill -KILL $$', 'raise limits.krillMiB'],
  ['exit 74', '(exit code 74)'],
])('a Krill that ends by "%s" is not taken for damaged', async (end, told) => {
  await stage.initialised();
  await putEmpty('keys/6A0D');
  await stage.write(stage.paths.ends, { times: 1, how: '', atMs: Date.now() });
  await stage.program('krill', `#!/bin/sh\n${end}\n`);
  stage.start();
  await waitUntil(async () => /keeps crashing|damage/.test(await troubles()), 'the report');
  expect(await troubles()).toContain(told);
  expect(existsSync(stage.paths.refusal)).toBe(false);
});

test('a check that keeps failing is logged and reported, until it succeeds', async () => {
  const answers = answersOfKrill({});
  for (const [path, text] of answers) await stage.answers(path, text);
  const notification = join(stage.paths.data, 'repo/rrdp/notification.xml');
  const { supervisor } = await stage.running();
  await mkdir(notification, { recursive: true });
  await supervisor.says('the supervisor cannot check Krill: EISDIR');
  await waitUntil(async () => (await troubles()).includes('krill-unchecked'), 'the report');
  await rm(notification, { recursive: true });
  await stage.published(answers.get('/rrdp/notification.xml') ?? '');
  await waitUntil(async () => !(await troubles()).includes('krill-unchecked'), 'its end');
});

test('if Krill stops listing its issues, the known ones stay, and the rest is not known', async () => {
  for (const [path, text] of answersOfKrill({})) await stage.answers(path, text);
  await stage.running();
  await waitUntil(async () => (await troubles()).includes('krill-not-publishing'), 'a fault');
  await rm(join(stage.root, 'answers/api'), { recursive: true });
  await waitUntil(async () => (await troubles()).includes('does not list its issues'), 'the doubt');
  expect(await troubles()).toContain('krill-not-publishing');
});

test('an interrupted deletion is reported until it is finished', async () => {
  for (const [path, text] of answersOfKrill({})) await stage.answers(path, text);
  const ca = join(stage.paths.data, 'cas/old');
  await mkdir(ca, { recursive: true });
  await writeFile(join(ca, 'deleting.json'), '"2026-12-01T12:00:00Z"');
  await stage.running();
  await waitUntil(async () => (await troubles()).includes('krillc delete --ca old'), 'the report');
  await rm(ca, { recursive: true });
  await waitUntil(async () => !(await troubles()).includes('ca-half-deleted'), 'its end');
});

test('a long wait for a revocation is reported', async () => {
  const answers = answersOfKrill({});
  const wait = { ca: 'a', since: new Date(0), until: new Date(), accepted: false };
  answers.set('/api/v1/bulk/cas/revocation_waits', JSON.stringify({ waits: [wait] }));
  for (const [path, text] of answers) await stage.answers(path, text);
  await stage.published(answers.get('/rrdp/notification.xml') ?? '');
  await stage.running();
  await waitUntil(async () => (await troubles()).includes('"revocation-waits"'), 'the fault');
});
