import { describe, expect, test } from '@jest/globals';
import {
  defaultsVersion,
  type Ip,
  type NodeStatus,
  servingNames,
  summarise,
} from '@krillmanager/core';
import { container, running, settings } from '@krillmanager/tasks/testing/settled-view';
import { settled, unmounted } from '../../reconcile/testing/settled-node.ts';
import type { View } from '../../reconcile/view.ts';
import { nodeStatus } from '../../status/node-status.ts';
import { ageingOf } from '../../status/read-ageing.ts';
import type { StatusSources } from '../../status/status-sources.ts';
import { pageView } from './page-view.ts';
import { first, ips, nowMs, second, statusOf, third } from './testing/example-cluster.ts';

const stack = servingNames(true).map((name) => running(container(name)));
const validUntil = '2026-12-23T21:00:00.000Z';
const ago = (seconds: number): string => new Date(nowMs - seconds * 1000).toISOString();

interface Seen {
  readonly view?: Partial<View>;
  readonly sources?: Partial<StatusSources>;
  /** What krillsync has failed with for some minutes. */
  readonly syncError?: string;
  readonly runsKrill?: boolean;
}

/** What the agent of a node reports if it sees this. */
async function report(ip: Ip, { view, sources, syncError, runsKrill = false }: Seen = {}) {
  // Each node notices it at another moment.
  const errorSince = ago(300 + ips.indexOf(ip));
  const failure = syncError && { fault: 'source', error: syncError, errorSince };
  const health = { at: ago(1), validUntil, ...failure };
  const ageing = ageingOf(health, nowMs);
  return nodeStatus({
    hostname: ip,
    release: 'r',
    rsync: null,
    storage: 'ok',
    doing: 'nothing to do',
    held: null,
    krillRefusal: null,
    view: {
      ...settled,
      localState: {
        ...settled.localState,
        settings: { ...settings, defaultsVersion, nodes: ips, krill },
      },
      addresses: [ip],
      containers: runsKrill ? [...stack, running(container('krill'))] : stack,
      ...view,
    },
    content: {
      session: 's',
      serial: 1742,
      httpProblem: null,
      certificateProblem: null,
      rsyncProblem: null,
    },
    ageing,
    krillAnswers: runsKrill,
    ...sources,
  });
}

const krill = { mode: 'own', ca: 'main' } as const;

/** The problems on the page. `status --json` must have as many, and must not be ok. */
function problemsOf(...reports: readonly NodeStatus[]) {
  const answers = new Map(reports.map((each) => [each.ip as Ip, each]));
  const own = reports[0] as NodeStatus;
  const { problems } = pageView({ self: own.ip, doing: '', answers, histories: new Map(), nowMs });
  const { ok, faults } = summarise(own, answers);
  expect(ok).toBe(false);
  expect(problems).toHaveLength(faults.length);
  return problems;
}

const onAll = (seen: (ip: Ip) => Seen): Promise<readonly NodeStatus[]> =>
  Promise.all(ips.map((ip) => report(ip, { runsKrill: ip === second, ...seen(ip) })));

describe('a volume without its quorum', () => {
  const cut: Seen = {
    view: {
      volumeProblem: `cannot read "config/settings.json" on the volume at /var/lib/krillmanager/volume: ENOTCONN: socket is not connected, open '/proc/self/fd/21/config'`,
    },
    syncError: `cannot read /source/notification.xml: ENOTCONN: socket is not connected, open '/source/notification.xml'`,
  };

  test('one node is dead and one copy is empty: it says so, what clients get, and the way out', async () => {
    expect(problemsOf(await report(first, cut), await report(third, cut))).toEqual([
      expect.objectContaining({
        what: `The volume lacks its quorum: 10.0.0.2 does not answer, and too few complete bricks are left. Krill cannot run. Clients still get serial 1742 from 2 nodes, and its first manifest expires at ${validUntil}.`,
        todo: expect.stringMatching(/^Start 10\.0\.0\.2 again: .*"krillmanager recover"/),
      }),
    ]);
  });

  test('two nodes were reinstalled: it advises recover, before init', async () => {
    const slaves = [second, third].map((ip) =>
      statusOf(ip, {
        release: 'r',
        brick: null,
        cluster: null,
        nodes: [],
        storage: 'absent',
        swarm: 'absent',
        parts: [],
        serial: null,
        serving: { hash: null, healthy: false, ready: false },
      }),
    );
    const sources = { brick: { complete: true, aheadOf: [] } };
    expect(problemsOf(await report(first, { ...cut, sources }), ...slaves)).toEqual([
      expect.objectContaining({
        what: expect.stringContaining('lacks its quorum: 10.0.0.2, 10.0.0.3 are in no cluster'),
        todo: expect.stringMatching(/^Run "krillmanager recover" on 10.0.0.1\. Then add/),
      }),
    ]);
  });

  test('recover is not advised on a barred brick', async () => {
    const seen = { ...cut, sources: { brick: { complete: true, aheadOf: [] } } };
    const [own, barred] = [await report(first, seen), await report(third, seen)];
    const bar = { code: 'brick-barred', what: 'barred', todo: '', about: [third] };
    const problems = problemsOf({ ...own, faults: [...(own.faults ?? []), bar] }, barred);
    expect(problems.map(({ todo }) => todo).join()).toMatch(/recover" on 10.0.0.1\./);
  });

  test('recover is not advised on an arbiter', async () => {
    const storage = { ...settings.storage, arbiter: third };
    const localState = {
      ...settled.localState,
      settings: { ...settings, defaultsVersion, nodes: ips, krill, storage },
    };
    const sources = { brick: { complete: true, aheadOf: [] } };
    const [problem] = problemsOf(
      await report(third, { view: { ...cut.view, localState }, sources }),
    );
    expect(problem?.todo).toContain('restore a backup');
  });

  test('the problems of the node have no raw error and no inner path', async () => {
    expect((await report(first, cut)).problems.join()).not.toMatch(/socket|\/proc|\/source/);
  });

  test('two nodes are dead, and the third has booted', async () => {
    const alone = await report(first, {
      view: { mount: unmounted, containers: stack.filter(({ name }) => name !== 'krillsync') },
      sources: { storage: 'down', doing: 'mounting the volume failed: exit code 1', stuck: true },
    });
    expect(problemsOf(alone).map(({ what }) => what)).toEqual([
      expect.stringContaining('lacks its quorum: 10.0.0.2, 10.0.0.3 do not answer'),
    ]);
  });

  test('is not claimed if only one node reaches too few copies', async () => {
    const reports = await onAll((ip) => (ip === third ? { view: cut.view ?? {} } : {}));
    expect(problemsOf(...reports)).toEqual([
      expect.objectContaining({ where: third, what: expect.stringContaining('too few complete') }),
    ]);
  });

  test('is not claimed if all nodes answer, and none can mount the volume', async () => {
    const reports = await onAll(() => ({ view: { mount: unmounted }, runsKrill: false }));
    expect(problemsOf(...reports).map(({ what }) => what)).toEqual([
      expect.stringContaining('the volume is not mounted'),
      'Krill runs on no node.',
    ]);
  });
});

test('a stale file is one problem, with its name', async () => {
  const syncError = `cannot read /source/notification.xml: Unknown system error -116: Unknown system error -116, open '/source/notification.xml'`;
  expect(problemsOf(...(await onAll(() => ({ syncError }))))).toEqual([
    expect.objectContaining({
      where: ips.join(', '),
      what: `nothing new has been published here since ${ago(300)}, because the bricks disagree about notification.xml (stale file handle)`,
      todo: expect.stringContaining('gluster volume heal'),
    }),
  ]);
});

test('an election of the Swarm is one problem', async () => {
  const errors = [
    "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.",
    'rpc error: code = DeadlineExceeded desc = context deadline exceeded',
  ];
  const reports = await onAll((ip) => {
    const swarm = { ...settled.swarm, manager: true, problem: errors[Number(ip === third)] };
    return { view: { swarm } as Partial<View> };
  });
  expect(problemsOf(...reports)).toEqual([
    expect.objectContaining({
      what: 'Docker Swarm: The swarm does not have a leader, so Krill cannot fail over',
      todo: expect.stringContaining('election'),
    }),
  ]);
});

test('an update that all nodes hold is one problem, even if one has a later serial', async () => {
  const reports = await onAll((ip) => {
    const held = { session: 's', serial: ip === third ? 8 : 7, of: 100, removed: 40, points: [] };
    return { sources: { held } };
  });
  expect(problemsOf(...reports)).toEqual([
    expect.objectContaining({
      what: expect.stringMatching(/^40 of 100 objects would vanish, so serial 7 is held; /),
      todo: 'If Krill is right, run "krillmanager accept". If not, correct Krill, or restore the last backup from before the removal.',
    }),
  ]);
});

test('damaged data is one problem, which names the backup', async () => {
  const krillDamage = 'cas/ca/command-7.json is empty';
  const krillRefusal = {
    code: 'data-damaged',
    because: `its data is damaged: ${krillDamage}`,
    todo: 'run "krillmanager restore FILE" with the newest backup, and do not delete empty files',
    startOver: false,
    atMs: nowMs,
  };
  const backup = { lastBackup: '2026-12-23T03:00:00Z', lastBackupFile: '/b/backup.tgz' };
  const reports = [
    { ...(await report(first)), ...backup },
    { ...(await report(second, { sources: { krillRefusal } })), krillDamage },
    await report(third),
  ];
  expect(problemsOf(...reports)).toEqual([
    expect.objectContaining({
      what: expect.stringContaining(krillDamage),
      todo: expect.stringContaining('on 10.0.0.1, run "krillmanager restore /b/backup.tgz"'),
    }),
  ]);
});
