import { globSync, readFileSync } from 'node:fs';
import { afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { readPending } from '@krillmanager/krill-data';
import { krillBuild } from '../testing/krill-build.ts';
import { passesSoon, startRelayedKrill } from '../testing/relayed-krill.ts';

// Shorter than Krill's five minutes before a repetition, so that no test passes by waiting.
jest.setTimeout(4 * minuteMs);
beforeAll(() => void [krillBuild(), krillBuild('unpatched')], 60 * minuteMs);

let ends = new AsyncDisposableStack();
afterEach(async () => {
  await ends.disposeAsync();
  ends = new AsyncDisposableStack();
});

const waitFor = (seconds: number) => ({
  environment: { KRILL_REVOCATION_WAIT_SECONDS: `${seconds}` },
});

/** The CA "a" has one ROA, and is the publisher "a-old" at a remote repository. */
async function start(limitSeconds = 3600) {
  const krill = await startRelayedKrill(ends, waitFor(limitSeconds));
  const [parent, repository] = [await krill.relay(), await krill.relay()];
  await krill.addCas(['a'], { parent: parent.host, repository: repository.host }, '-old');
  await krill.addRoas(['a'], 64500);
  await krill.settle();
  return {
    ...krill,
    repository,
    roll: async (step: 'init' | 'activate') => {
      await krill.settle();
      await krill.run(`keyroll ${step} --ca a`);
      await krill.settle();
    },
    reaches: (state: string) =>
      passesSoon(async () => expect(await krill.keyState('a')).toBe(state)),
    roasOf: (publisher: string) =>
      globSync(`${krill.data}/repo/rsync/current/${publisher}/*/*.roa`).map((file) =>
        readFileSync(file, 'base64'),
      ),
  };
}

test('the old key outlasts a late serial, a crash and a hold', async () => {
  const krill = await start();
  await krill.roll('init');
  await krill.crash({ ...waitFor(3600), keys: { rrdp_delta_interval_min_seconds: 3600 } });
  const oldVersion = await krill.written();
  await krill.roll('activate');
  expect(await krill.keyState('a')).toBe('roll_old');
  expect(await krill.superviseOldKeys()).toContain('not served yet on 192.0.2.1');

  await krill.crash();
  await krill.publishes(['benchmark-0'], await krill.addRoas(['benchmark-0'], 64500));
  expect(await krill.superviseOldKeys(oldVersion)).toContain('not served yet on 192.0.2.1');
  await krill.api.sync('a', 'parents');
  await krill.settle();
  expect(await krill.keyState('a')).toBe('roll_old');
  expect(await krill.superviseOldKeys()).toBe('');
  await krill.reaches('active');
});

test('a CA with a dead repository gets certificates, and moves once its wait is ended', async () => {
  const krill = await start();
  await krill.roll('init');
  krill.repository.silence(0);
  await krill.roll('activate');
  await krill.grantAsn(['a']);
  await krill.settle();
  expect((await krill.api.ca('a')).resources.asn).toBe('AS1');
  expect(await krill.superviseOldKeys()).toContain('the repository has not accepted');
  expect(await krill.keyState('a')).toBe('roll_old');

  await krill.api.revokeOldKey('a');
  await krill.reaches('active');
  await krill.move('a', 'a');
  await krill.roll('activate');
  expect(await krill.superviseOldKeys()).toBe('');
  await krill.reaches('active');
  await krill.publishes(['a'], '.roa');
});

test('the wait ends at its limit, also without a supervisor', async () => {
  const krill = await start(10);
  await krill.roll('init');
  krill.repository.silence(0);
  const activatedAtMs = Date.now();
  await krill.roll('activate');
  await krill.reaches('active');
  expect(Date.now() - activatedAtMs).toBeGreaterThanOrEqual(10_000);
});

test('the former repository keeps the ROAs while the new one is dead, which is reported', async () => {
  const krill = await start();
  const next = await krill.relay();
  const oldRoas = krill.roasOf('a-old');
  await krill.move('a', 'a', next.host);
  await krill.settle();
  next.silence(0);
  await krill.roll('activate');
  await krill.grantAsn(['a']);
  await krill.settle();
  expect([await krill.keyState('a'), krill.roasOf('a-old')]).toEqual(['roll_old', oldRoas]);
  expect((await krill.api.issues())['a']?.repo_issue?.msg).toContain(next.host);

  next.answer();
  await krill.api.sync('a', 'repo');
  await krill.settle();
  await krill.superviseOldKeys();
  await krill.settle();
  expect([krill.roasOf('a').length, krill.roasOf('a-old')]).toEqual([1, []]);
  expect(await krill.api.issues()).toEqual({});
});

test('a silent former repository delays nothing, not even by a request from before the move', async () => {
  const krill = await start(0);
  krill.repository.silence();
  await krill.addRoas(['a'], 64501);
  await krill.repository.holdsOne();
  await krill.move('a', 'a');
  await krill.publishes(['a'], '.mft');
  await krill.run('keyroll activate --ca a');
  await krill.reaches('active');
  for (const asn of [64502, 64503]) await krill.publishes(['a'], await krill.addRoas(['a'], asn));
  expect(await krill.watch()()).toMatch(/^[^\n]*its former server has not answered[^\n]*$/);
  krill.repository.answer();
  await krill.settle();
  expect(krill.roasOf('a-old')).toEqual([]);
});

test('a CA that returns to a repository does not clean it up', async () => {
  const krill = await start(0);
  await krill.move('a', 'a');
  await krill.settle();
  krill.repository.silence(0);
  await krill.roll('activate');
  krill.repository.answer();
  await krill.move('a', 'a-old', krill.repository.host);
  await krill.settle();
  await krill.publishes(['a-old'], '.mft');
});

test('an unpatched Krill takes over a wait, and the task for a former repository', async () => {
  const krill = await start();
  await krill.move('a', 'a');
  await krill.roll('activate');
  krill.repository.silence();
  await krill.api.sync('a', 'repo');
  await krill.repository.holdsOne();
  await krill.crash({ which: 'unpatched' });
  krill.repository.answer();
  await krill.api.sync('a', 'parents');
  await krill.settle();
  expect(await krill.keyState('a')).toBe('active');
  expect([krill.roasOf('a').length, krill.roasOf('a-old')]).toEqual([1, []]);
  expect((await readPending(krill.data)).map(({ kind }) => kind)).not.toContain('old_repos_a');
});
