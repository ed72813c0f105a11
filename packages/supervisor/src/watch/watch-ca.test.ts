import { existsSync, rmSync, watch } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { type KrillPaths, krillPathsBelow } from '../paths.ts';
import { apiWith } from '../testing/answers-of-krill.ts';
import { judgeCa, watchCa } from './watch-ca.ts';

const nowMs = Date.parse('2026-12-01T00:00:00Z');
const yearLater = '2027-12-01T00:00:00Z';

/** Answers of Krill 0.16, shortened. */
const empty = {
  repo_info: { sia_base: 'rsync://rsync.lab/repo/main/' },
  parents: [],
  resources: { asn: '', ipv4: '', ipv6: '' },
  resource_classes: {},
  children: [],
};
const up = { handle: 'up', kind: 'rfc6492' };
const withKeys = (keys: object) => ({
  ...empty,
  parents: [up],
  resource_classes: { 0: { parent_handle: 'up', keys } },
});
const certified = (
  notAfter: string,
  resources: object = { asn: 'AS64496', ipv4: '', ipv6: '' },
) => {
  const active_key = { incoming_cert: { validity: { not_after: notAfter } } };
  return { ...withKeys({ roll_pending: { pending_key: {}, active_key } }), resources };
};
const prefixes = { asn: '', ipv4: '', ipv6: '2001:db8::/32' };

const judge = (info: object | null, routes: string | null = '[{}]', isComplete = false) => {
  const answers: Record<string, string | null> = {
    '/api/v1/cas/main': info && JSON.stringify(info),
    '/api/v1/cas/main/routes': routes,
  };
  const answer = async (path: string) => {
    const text = answers[path] ?? null;
    return text === null ? null : Buffer.from(text);
  };
  return judgeCa(apiWith(answer), { ca: 'main', isComplete, nowMs });
};

test.each<readonly [string, string | null, object, string?]>([
  ['without a repository', 'repository', { ...empty, repo_info: null, parents: [up] }],
  ['without a parent', 'parent', empty],
  ['with a parent that gave nothing', 'resources', { ...empty, parents: [up] }],
  ['that waits for its certificate', 'resources', withKeys({ pending: { pending_key: {} } })],
  ['with prefixes and no ROA', 'roas', certified(yearLater, prefixes), '[]'],
  ['with a ROA', null, certified(yearLater, prefixes)],
  ['with AS numbers only', null, certified(yearLater), '[]'],
  ['with CAs below it', null, { ...certified(yearLater, prefixes), children: ['a'] }, '[]'],
])('a CA %s lacks: %s', async (...[, lacks, info, routes]) => {
  expect(await judge(info, routes)).toEqual({ handle: 'main', lacks, notes: [] });
});

test('nothing is said about a CA if Krill does not answer', async () => {
  expect(await judge(null)).toBeNull();
  expect(await judge(certified(yearLater, prefixes), null)).toBeNull();
});

test('the ROAs of a complete CA are not asked for again', async () => {
  expect(await judge(certified(yearLater, prefixes), null, true)).toMatchObject({ lacks: null });
});

test('a certificate that expires soon is a note', async () => {
  expect(await judge(certified('2026-12-05T00:00:00Z'))).toMatchObject({
    notes: [expect.stringMatching(/parent up expires at 2026-12-05T.* renewed/)],
  });
});

describe('while Krill runs', () => {
  const answers = new Map<string, string>();
  const answer = async (path: string) => {
    const text = answers.get(path);
    return text === undefined ? null : Buffer.from(text);
  };
  const become = (info: object) => answers.set('/api/v1/cas/main', JSON.stringify(info));
  const stopSignal = new AbortController();
  let root: string;
  let paths: KrillPaths;
  let watched: Promise<void>;

  beforeAll(async () => {
    root = temporaryDirectory();
    paths = krillPathsBelow(root);
    for (const path of [paths.ca, paths.childRequest]) {
      await mkdir(dirname(path), { recursive: true });
    }
    answers.set('/api/v1/cas', '{"cas":[{"handle":"main"}]}');
    answers.set('/api/v1/cas/main/routes', '[]');
    for (const what of ['child', 'publisher']) {
      answers.set(`/api/v1/cas/main/id/${what}_request.xml`, `<${what}_request/>`);
    }
    become({ ...empty, repo_info: null });
    // The configuration has got another name since Krill made its CA.
    const krill = { mode: 'third-party', ca: 'renamed' } as const;
    watched = watchCa(
      { paths, pollIntervalMs: 50, api: apiWith(answer) },
      krill,
      stopSignal.signal,
    );
  });

  const reported = (lacks: string | null) =>
    waitUntil(async () => {
      const text = await readFile(paths.ca, 'utf8').catch(() => '{}');
      return JSON.parse(text).lacks === lacks;
    }, `a report that the CA lacks ${lacks}`);

  test('both requests are files before the agent hears that they are needed', async () => {
    await reported('repository');
    expect(await readFile(paths.publisherRequest, 'utf8')).toBe('<publisher_request/>');
    expect(await readFile(paths.childRequest, 'utf8')).toBe('<child_request/>');
  });

  test('the report follows each step, and the request follows the identity', async () => {
    answers.set('/api/v1/cas/main/id/child_request.xml', '<child_request again="yes"/>');
    become(empty);
    await reported('parent');
    const again = async () => (await readFile(paths.childRequest, 'utf8')).includes('again');
    await waitUntil(again, 'the new request');
    become(certified(yearLater, prefixes));
    await reported('roas');
    answers.set('/api/v1/cas/main/routes', '[{}]');
    await reported(null);
  });

  test('nothing is written after its end, even if that comes during a write', async () => {
    const { signal } = stopSignal;
    watch(dirname(paths.ca), { signal }, () => existsSync(`${paths.ca}.new`) && stopSignal.abort());
    await watched;
    rmSync(paths.ca);
    await pause(100);
    expect(existsSync(paths.ca)).toBe(false);
  });
});
