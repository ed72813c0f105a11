import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { describeFault, type Fault } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { krillPathsBelow } from '../paths.ts';
import { lastingChecks, lateChecks } from '../policy.ts';
import { answersOfKrill, apiWith } from '../testing/answers-of-krill.ts';
import { checkup } from './checkup.ts';

const startedMs = Date.parse('2026-12-01T12:00:00Z');
const before = '2026-12-01T11:59:59.123456789Z';
const since = '2026-12-01T12:00:01.123456789Z';
let answers: Map<string, string>;
let asked: string[];
let poll: ReturnType<typeof checkup>;
let options: Parameters<typeof checkup>[0];
let data: string;

beforeEach(() => {
  data = temporaryDirectory();
  for (const directory of ['repo/rrdp', 'tasks/pending', 'tasks/running']) {
    mkdirSync(join(data, directory), { recursive: true });
  }
  answers = new Map();
  krill({});
  asked = [];
  const answer = async (path: string, method?: string) => {
    if (method === 'POST') asked.push(path);
    const text = answers.get(path);
    return text === undefined ? null : Buffer.from(text);
  };
  options = {
    api: apiWith(answer),
    log: () => undefined,
    publishes: true,
    paths: { ...krillPathsBelow(data), data },
    delayMs: 0,
    can: { worksWhileWaiting: true },
    serviceUri: 'https://krill.lab/',
  };
  poll = checkup(options, startedMs);
});

async function polls(times: number): Promise<readonly string[] | null> {
  let found: readonly Fault[] | null = null;
  for (let count = 0; count < times; count++) found = await poll();
  return found?.map(describeFault) ?? null;
}

const notification = '/rrdp/notification.xml';
const krill = (change: Parameters<typeof answersOfKrill>[0]): void => {
  for (const [path, text] of answersOfKrill(change)) answers.set(path, text);
  // The same notification is on the volume, whatever Krill shows.
  writeFileSync(join(data, 'repo/rrdp/notification.xml'), answers.get(notification) ?? '');
  answers.delete(notification);
};

describe('a serial that Krill has not written is published again, repeatedly if necessary', () => {
  test.each([
    ['an earlier Krill left it', { recorded: 11, at: before }, [0, 1, 2]],
    ['this Krill writes it, or has failed', { recorded: 11, at: since }, [0, 0, 1]],
    ['an earlier Krill began a session', { recorded: 1, session: 'b', at: before }, [0, 1, 2]],
    ['never: all is written', { recorded: 10, at: before }, [0, 0, 0]],
    ['never: an older Krill was restored', { recorded: 9, at: before }, [0, 0, 0]],
  ])('%s', async (_why, change, counts) => {
    krill({ ...change, written: 10 });
    const seen: number[] = [];
    for (const times of [1, 1, lastingChecks - 2]) {
      await polls(times);
      seen.push(asked.length);
    }
    expect(seen).toEqual(counts);
  });

  test('in the same session, if there is no CA', async () => {
    krill({ recorded: 11, written: 10, at: before });
    await polls(2);
    expect(asked).toEqual(['/api/v1/pubd/delete']);
  });

  test.each([
    [0, '/api/v1/pubd/delete'],
    [2, '/api/v1/bulk/cas/force_publish'],
  ])('if the only CA has %i objects here, by %s', async (objects, path) => {
    krill({ recorded: 11, written: 10, at: before });
    const stats = JSON.parse(answers.get('/stats/repo') ?? '');
    const publishers = { main: { objects }, customer: { objects: 5 } };
    answers.set('/stats/repo', JSON.stringify({ ...stats, publishers }));
    answers.set('/api/v1/cas', JSON.stringify({ cas: [{ handle: 'main' }] }));
    await polls(2);
    expect(asked).toEqual([path]);
  });

  test('with a new session if there are no files, as after a restore', async () => {
    krill({ recorded: 11, at: before });
    rmSync(join(data, 'repo/rrdp/notification.xml'));
    await polls(2);
    expect(asked).toEqual(['/api/v1/pubd/session_reset']);
  });

  test('also if the Krill before this one has just been asked for that session', async () => {
    mkdirSync(dirname(options.paths.actions), { recursive: true });
    krill({ recorded: 11, at: '2020-01-01T00:00:00Z' });
    rmSync(join(data, 'repo/rrdp/notification.xml'));
    await polls(2);
    poll = checkup(options, Date.now() + 1);
    await polls(2);
    expect(asked).toHaveLength(2);
  });

  test('but not while the serial changes', async () => {
    for (let serial = 11; serial < 11 + 2 * lastingChecks; serial++) {
      krill({ recorded: serial, written: serial - 1, at: before });
      expect(await poll()).toEqual([]);
    }
    expect(asked).toEqual([]);
  });
});

describe('lasting problems are reported', () => {
  test('files that stay at an old serial', async () => {
    krill({ recorded: 11, written: 10, at: since });
    expect(await polls(lateChecks - 1)).toEqual([]);
    krill({ recorded: 12, written: 10, at: since });
    expect(await polls(1)).toEqual([
      expect.stringContaining('Krill is at serial 12, but its files'),
    ]);
    krill({ recorded: 12, written: 12, at: since });
    expect(await polls(1)).toEqual([]);
  });

  test('a Krill that writes its files elsewhere, so that there are none', async () => {
    rmSync(join(data, 'repo/rrdp/notification.xml'));
    expect(await polls(lateChecks)).toEqual([expect.stringContaining('its files on the volume')]);
  });

  const [now, hour] = [Date.now(), 3_600_000];
  test.each([
    ['stands still', `${now - hour}-sync_repo_main`, 'changes of its CA main and does not publish'],
    ['failed', `${now + hour}-update_rrdp_if_needed`, 'accepted changes and does not publish'],
    ['is for later', `${now + hour}-sync_main_with_parent_ta`, null],
  ])('a task that %s', async (_what, task, told) => {
    writeFileSync(join(data, 'tasks/pending', task), '');
    expect(await polls(lateChecks - 1)).toEqual([]);
    expect(await polls(1)).toEqual(told === null ? [] : [expect.stringContaining(told)]);
    rmSync(join(data, 'tasks/pending', task));
    expect(await polls(1)).toEqual([]);
  });

  const parent = (msg: string) => ({ parent_issues: [{ parent: 'up', issue: { msg } }] });

  test('a parent or a repository that a CA cannot reach', async () => {
    krill({ issues: { main: { repo_issue: { msg: 'refused' }, ...parent('late') } } });
    expect(await polls(lastingChecks - 1)).toEqual([]);
    // Krill may have stopped trying.
    expect(asked).toEqual(['/api/v1/bulk/cas/sync/parent', '/api/v1/bulk/cas/sync/repo']);
    krill({ issues: { main: { repo_issue: null, ...parent('silent') } } });
    expect(await polls(1)).toEqual([
      'Krill\'s CA main has a problem with its parent up: silent; see "krillc issues"',
    ]);
    krill({ issues: {} });
    expect(await polls(1)).toEqual([]);
  });

  test.each([
    ['rir.lab', 'sync_repo', {}, 'its repository'],
    ['rir.lab', 'unexpected_key', { rcn: '0' }, 'its parent up'],
    ['rir.lab', 'resource_class_removed', { rcn: '1', parent: 'up' }, 'its parent up'],
    ['krill.lab', 'sync_repo', {}, null],
    ['rir.lab', 'suspend_children_if_needed', {}, null],
  ])('a long wait, only for another server: %s, %s', async (host, type, more, whom) => {
    const server_info = { service_uri: `https://${host}/x` };
    const resource_classes = { 0: { parent_handle: 'up' } };
    answers.set('/api/v1/cas/main', JSON.stringify({ resource_classes }));
    answers.set('/api/v1/cas/main/repo', JSON.stringify({ contact: { server_info } }));
    answers.set('/api/v1/cas/main/parents/up', JSON.stringify(server_info));
    const task = join(data, 'tasks/running/1-task');
    writeFileSync(task, JSON.stringify({ type, ca_handle: 'main', ...more }));
    expect(await polls(lateChecks - 1)).toEqual([]);
    expect(await polls(1)).toEqual(
      whom ? [expect.stringContaining(`${whom}: rir.lab has not`)] : [],
    );
    rmSync(task);
    expect(await polls(1)).toEqual([]);
  });

  test('no problem of a repository that Krill does not have', async () => {
    answers.delete('/stats/repo');
    expect(await polls(lastingChecks)).toEqual([]);
    answers.clear();
    expect(await polls(1)).toBe(null);
  });
});
