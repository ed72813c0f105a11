/** A longer or another life: KRILLMANAGER_EVENTS=300 KRILLMANAGER_SEED=2 */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { hourMs, minuteMs, snapshotPath } from '@krillmanager/core';
import { krillsync } from '../../krillsync/src/testing/run-command.ts';
import { auditCas } from './audit-cas.ts';
import { reviewHold } from './review-hold.ts';
import { parentFaults } from './testing/break-parent.ts';
import { Life } from './testing/life-events.ts';
import { fullRun, localShell, rsyncShell } from './testing/programs.ts';
import { repository } from './testing/test-bed.ts';
import { startTwoKrills, type TwoKrills } from './testing/two-krills.ts';

const events = Number(process.env['KRILLMANAGER_EVENTS'] ?? 15);
const seed = process.env['KRILLMANAGER_SEED'] ?? '1';
const limits = { percent: 20, least: 10 };

const dir = mkdtempSync('/tmp/ca-life-');
const [state, scratch] = [join(dir, 'state'), join(dir, 'scratch')];
const ends = new AsyncDisposableStack();
const seen = { checks: 0, withMissing: 0, withExtra: 0, harmless: 0, held: 0, overdue: 0 };
let krills: TwoKrills;
let life: Life;
let places = 0;

beforeAll(async () => {
  ends.defer(() => rmSync(dir, { recursive: true, force: true }));
  // Started by root, rpki-client changes to another user.
  chmodSync(dir, 0o755);
  krills = await startTwoKrills(dir, ends);
  life = new Life(krills, seed);
  await life.begin();
}, 10 * minuteMs);

afterAll(() => ends.disposeAsync());

const place = () => join(scratch, String(places++));
const rir = () => ({ 'rir.lab': { repo: join(scratch, 'rir'), ta: krills.anchors } });
const served = () => realpathSync(join(state, 'rsync/current'));
const validate = (tree: string) =>
  new Set(
    fullRun(place(), { ...rir(), 'rsync.lab': { repo: tree } }, join(krills.anchors, 'ta.tal')),
  );
const snapshotIn = (rrdp: string) =>
  join(rrdp, snapshotPath(readFileSync(join(rrdp, 'notification.xml'), 'utf8')) ?? '');

/** @returns whether the update is held */
async function synchronise(): Promise<boolean> {
  const { code, err } = await krillsync(
    'https://rrdp.lab/rrdp/notification.xml',
    `--source-uri-base=${krills.ours.data}/repo/rrdp/`,
    `--state-dir=${state}`,
    `--max-removal=${limits.percent}`,
    `--max-removal-least=${limits.least}`,
  );
  const isHeld = existsSync(join(state, 'held.json'));
  if (code !== 0 && !isHeld) throw new Error(err);
  return isHeld;
}

async function accept(): Promise<void> {
  await krillsync('--accept', state);
  expect(await synchronise()).toBe(false);
}

/** Publishes as a node does. @returns whether the deadline of a hold is running */
async function publish(): Promise<boolean> {
  if (!(await synchronise())) return false;
  const { isHarmless, waiting } = await reviewHold({
    served: snapshotIn(join(state, 'rrdp')),
    offered: snapshotIn(join(krills.ours.data, 'repo/rrdp')),
    data: krills.ours.data,
    uri: repository,
    limits,
    shell: rsyncShell(place(), rir()),
    nowMs: Date.now(),
  });
  seen[isHarmless ? 'harmless' : 'held'] += 1;
  if (isHarmless) await accept();
  return !isHarmless && waiting > 0;
}

/** The audit names exactly what rpki-client lacks, and what it has too much. */
async function expectTrueAudit(valid: ReadonlySet<string>, data = krills.ours.data) {
  const { cas } = await auditCas({
    data,
    own: { uri: repository, tree: served() },
    shell: rsyncShell(place(), rir()),
    validator: localShell(place()),
    hasHsm: false,
    lateMs: 0,
    // No change counts as on its way any more.
    now: () => Date.now() + 2 * hourMs,
  });
  const found = cas.flatMap((ca) => [ca, ca.aspas, ca.routerKeys]);
  const configured = new Set([...life.configured.values()].flatMap((each) => [...each]));
  const [missing, extra] = [configured.difference(valid), valid.difference(configured)];
  expect({
    missing: found.flatMap((each) => each.missing).toSorted(),
    valid: found.reduce((sum, each) => sum + each.valid, 0),
    extra: found.flatMap((each) => each.extra).toSorted(),
  }).toEqual({
    missing: [...missing].toSorted(),
    valid: configured.size - missing.size,
    // The audit does not know a deleted CA, whose objects a hold may keep.
    extra: [...extra]
      .filter((each) => life.configured.has(life.owners.get(each) ?? 'top'))
      .toSorted(),
  });
  seen.checks += 1;
  seen.withMissing += Math.sign(missing.size);
  seen.withExtra += Math.sign(extra.size);
  return cas;
}

async function publishRir(): Promise<void> {
  await krills.settle();
  rmSync(scratch, { recursive: true, force: true });
  cpSync(krills.rir.tree, join(scratch, 'rir'), { recursive: true });
  if (life.parentFault) parentFaults[life.parentFault](join(scratch, 'rir'), krills.rir.data);
}

/**
 * An RIR issues another certificate unasked, and a Krill does not. So our Krill asks for it, and the
 * audit gets our data and our repository from before.
 */
async function checkUnaware(): Promise<void> {
  const before = join(dir, 'before');
  rmSync(before, { recursive: true, force: true });
  for (const part of ['cas', 'ca_objects']) {
    cpSync(join(krills.ours.data, part), join(before, part), { recursive: true });
  }
  await life.refresh();
  await publishRir();
  const cas = await expectTrueAudit(validate(served()), before);
  expect(cas.find(({ handle }) => handle === 'top')?.resourcesChanged).toBe(true);
}

async function check(): Promise<ReadonlySet<string>> {
  await publishRir();
  const hasDeadline = await publish();
  let valid = validate(served());
  await expectTrueAudit(valid);
  if (hasDeadline) {
    seen.overdue += 1;
    await accept();
    valid = validate(served());
  }
  // A hold without a deadline keeps nothing back that Krill's own files give.
  expect([...validate(krills.ours.tree).difference(valid)]).toEqual([]);
  return valid;
}

test(
  `rpki-client agrees with the audit and the hold after each of ${events} events (seed ${seed})`,
  async () => {
    expect((await check()).size).toBe(9);
    for (let at = 1; at <= events; at += 1) {
      process.stderr.write(`${at} ${(await life.next()).trim()}\n`);
      if (life.isUnaware) await checkUnaware();
      await check();
    }
    process.stderr.write(`${JSON.stringify(seen)}\n`);
  },
  (5 + events) * minuteMs,
);
