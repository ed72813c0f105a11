import { expect, test } from '@jest/globals';
import {
  type AuditRecord,
  auditFindings,
  type CaAudit,
  dayMs,
  minuteMs,
  noAudit,
} from '@krillmanager/core';
import { auditedCa, lackingCa } from '@krillmanager/core/testing/ca-audit';
import type { NodeView } from '@krillmanager/tasks';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { auditJob } from '../jobs.ts';
import { auditTasks } from './audit.ts';

const view = {
  volume: {},
  localState: { serving: {}, settings: { krill: {}, uris: {} } },
} as NodeView;

function keeperOf(change: Partial<AuditRecord> = {}, cas: readonly CaAudit[] = []) {
  const scene = { nowMs: dayMs, serial: 1, isChosen: true, seconds: [] as number[] };
  const krill = { isAway: false, asked: [] as string[] };
  let record: string | null = null;
  const version = async () => (scene.serial > 0 ? { session: 's', serial: scene.serial } : null);
  const keeper = tryTasks(auditTasks, {
    files: { read: async () => record } as never,
    clock: { now: () => scene.nowMs },
    release: () => 'r',
    served: { rsync: version, rrdp: version },
    isChosen: () => scene.isChosen,
    jobs: jobDoes(auditJob, async () => {
      const [{ nowMs }, state] = [scene, `r s ${scene.serial}`];
      scene.seconds.push((nowMs - dayMs) / 1000);
      const found = auditFindings(cas, '', noAudit, nowMs);
      record = JSON.stringify({ ...found, triedAtMs: nowMs, state, cpuMs: 100, ...change });
      return { failure: null };
    }),
    krill: {
      refreshParents: async (ca: string) => {
        if (krill.isAway) throw new Error('no answer');
        krill.asked.push(ca);
      },
    },
  });
  const pass = async (minutes: number, isChosen = true) => {
    for (const end = scene.nowMs + minutes * minuteMs; scene.nowMs < end; scene.nowMs += 5000) {
      scene.isChosen = isChosen;
      await keeper.poll(view);
    }
  };
  return { keeper, scene, pass, krill };
}

test('the chosen agent audits every ten minutes, and soon after a new serial', async () => {
  const { scene, pass } = keeperOf();
  await pass(12);
  scene.serial = 2;
  await pass(2);
  scene.serial = 3;
  await pass(20, false);
  expect(scene.seconds).toEqual([20, 620, 725]);
});

test('a pending change is checked soon after its serial is served', async () => {
  const { scene, pass } = keeperOf({ cpuMs: 1000 }, [auditedCa('a', { pending: ['x'] })]);
  await pass(0.5);
  scene.serial = 2;
  await pass(1);
  expect(scene.seconds).toEqual([20, 40]);
});

test('a node that sees no audit for six hours has a fault', async () => {
  const { keeper, pass } = keeperOf();
  await pass(359, false);
  expect(keeper.faults).toEqual([]);
  await pass(2, false);
  expect(keeper.faults).toMatchObject([{ code: 'roas-unchecked' }]);
});

test('audits take a hundredth of a core at most', async () => {
  const { scene, pass } = keeperOf({ cpuMs: 9000, state: 'always another' });
  await pass(31);
  expect(scene.seconds).toEqual([20, 920, 1820]);
});

test('a leftover does not make the audits of a large repository much more frequent', async () => {
  const leftover = lackingCa('a', 'leftover', 'x');
  const { scene, pass } = keeperOf({ cpuMs: 9000, state: 'always another' }, [leftover]);
  await pass(20);
  expect(scene.seconds).toEqual([20, 800]);
});

test('an audit that fails is a note at first, and a problem after half an hour', async () => {
  const { keeper, pass } = keeperOf({ failure: { sinceMs: dayMs, why: 'no data' } });
  await pass(29);
  expect([keeper.notes[0], keeper.faults]).toEqual([
    expect.stringContaining('not checked since'),
    [],
  ]);
  await pass(2);
  expect(keeper.faults).toMatchObject([{ code: 'audit-fails' }]);
});

test('the first audit waits until the node serves, but not for ever', async () => {
  const [late, never] = [keeperOf(), keeperOf()];
  late.scene.serial = 0;
  never.scene.serial = 0;
  await late.pass(1);
  late.scene.serial = 1;
  await late.pass(1);
  await never.pass(11);
  expect([late.scene.seconds, never.scene.seconds]).toEqual([[65], [600]]);
});

test('an audit that an outage has interrupted is repeated soon, and leaves no note', async () => {
  const change: { failure?: AuditRecord['failure'] } = {
    failure: { sinceMs: dayMs + 20_000, why: 'no volume' },
  };
  const { keeper, scene, pass } = keeperOf(change);
  await pass(0.5);
  expect(keeper.notes).toEqual([]);
  change.failure = null;
  await pass(5);
  expect([scene.seconds, keeper.notes]).toEqual([[20, 35], []]);
});

test('a failure that lasts is a note, and its attempts become rare', async () => {
  const { keeper, scene, pass } = keeperOf({ failure: { sinceMs: dayMs + 20_000, why: 'no' } });
  await pass(0.75);
  expect(keeper.notes).toHaveLength(1);
  await pass(6);
  expect(scene.seconds).toEqual([20, 35, 50, 80, 140, 260, 380]);
});

const shrunk = [
  auditedCa('shrunk', { resourcesChanged: true }),
  lackingCa('rolled', 'revoked', 'x'),
];

test('a CA with other resources asks its parents at once, and then every ten minutes', async () => {
  const { pass, krill } = keeperOf({}, shrunk);
  await pass(1);
  expect(krill.asked).toEqual(['shrunk']);
  await pass(14);
  await pass(20, false);
  expect(krill.asked).toEqual(['shrunk', 'shrunk']);
});

test.each([{ failure: { sinceMs: dayMs, why: '' } }, { triedAtMs: 0 }])(
  'no CA asks because of an outdated audit: %j',
  async (change) => {
    const { pass, krill } = keeperOf(change, shrunk);
    await pass(5);
    expect(krill.asked).toEqual([]);
  },
);

test('the refresh of parents is retried until Krill answers', async () => {
  const { keeper, pass, krill } = keeperOf({}, shrunk.slice(0, 1));
  krill.isAway = true;
  await pass(5);
  expect([keeper.faults, keeper.notes.length]).toEqual([[], 1]);
  krill.isAway = false;
  await pass(2);
  expect([krill.asked, keeper.notes]).toEqual([['shrunk'], []]);
});
