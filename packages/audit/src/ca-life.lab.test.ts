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
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { hourMs, minuteMs, snapshotPath } from '@krillmanager/core';
import { krillsync } from '@krillmanager/krillsync/testing/run-command';
import type { RelyingParty } from '@krillmanager/testkit/relying-party';
import { auditCas } from './audit-cas.ts';
import { reviewHold } from './hold/review-hold.ts';
import { parentFaults } from './testing/break-parent.ts';
import {
  type CachedValidators,
  openCachedValidators,
  refusalsIn,
} from './testing/cached-validators.ts';
import { compareKrills, outagesFor } from './testing/compare-krills.ts';
import { Life } from './testing/life-events.ts';
import { openIncidents } from './testing/life-incidents.ts';
import { fullRun, localShell, rsyncShell } from './testing/programs.ts';
import { repository } from './testing/test-bed.ts';
import { startTwoKrills, type TwoKrills } from './testing/two-krills.ts';

const events = Number(process.env['KRILLMANAGER_EVENTS'] ?? 19);
const seed = process.env['KRILLMANAGER_SEED'] ?? '1';
const limits = { percent: 20, least: 10 };

const dir = mkdtempSync('/tmp/ca-life-');
const [state, scratch] = [join(dir, 'state'), join(dir, 'scratch')];
const ends = new AsyncDisposableStack();
const seen = {
  checks: 0,
  withMissing: 0,
  withExtra: 0,
  harmless: 0,
  held: 0,
  overdue: 0,
  runs: 0,
  refused: 0,
};
let krills: TwoKrills;
let life: Life;
let upsets: Awaited<ReturnType<typeof openIncidents>>;
let web: CachedValidators;
let validators: readonly RelyingParty[];
let places = 0;

beforeAll(async () => {
  ends.defer(() => rmSync(dir, { recursive: true, force: true }));
  // Started by root, rpki-client changes to another user.
  chmodSync(dir, 0o755);
  const directories = {
    anchor: join(dir, 'ta'),
    rir: join(dir, 'rir/data/repo/rrdp'),
    ours: join(state, 'rrdp'),
  };
  web = await openCachedValidators(join(dir, 'web'), directories, ends);
  krills = await startTwoKrills(dir, web.bases, ends);
  validators = web.start();
  life = new Life(krills, seed);
  await life.begin();
  upsets = await openIncidents(life, krills, {
    state,
    validate: poll,
    validateAllowingRefusal: lookAtTrouble,
  });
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
async function synchronise(source = `${krills.ours.data}/repo/rrdp`): Promise<boolean> {
  const { code, err } = await krillsync(
    web.notification,
    `--source-uri-base=${source}/`,
    '--rsync-skip-bad',
    '--cleanup-after=60',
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

function runValidators(which = validators) {
  seen.runs += which.length;
  return Promise.all(which.map((each) => each.run()));
}

async function poll(source?: string): Promise<void> {
  await synchronise(source);
  expect((await runValidators()).flatMap(refusalsIn)).toEqual([]);
}

/** If rpki-client does not follow our repository, the node's own probe says so. */
async function lookAtTrouble(): Promise<void> {
  await synchronise();
  const { problem } = await web.follow();
  // If rpki-client cannot store a file, it does nothing for 15 minutes. Then only Routinator runs.
  if (/too long|a directory/.test(problem ?? ''))
    return void (await runValidators(validators.slice(1)));
  const [refusals = []] = (await runValidators()).map(refusalsIn);
  const isRefused = refusals.some((line) => line.includes(`${web.notification}: load`));
  expect({ isRefused, problem }).toMatchObject({ isRefused: /refuses/.test(problem ?? '') });
  seen.refused += Number(isRefused);
}

/** It may see half of a change, or the RIR's repository before ours. That must not stay in its cache. */
async function lookMeanwhile(afterMs: number, validator: number): Promise<void> {
  await sleep(afterMs);
  await synchronise();
  await runValidators(validators.slice(validator, validator + 1));
}

/** Within two runs, a validator with a cache has what a new one gets. */
async function expectFollowed(valid: ReadonlySet<string>): Promise<void> {
  const vrps = [...valid]
    .filter((each) => each.includes('/'))
    .map((roa) => roa.replace(/(-\d+)? => /, ' => AS'))
    .toSorted();
  const follows = async (validator: RelyingParty): Promise<void> => {
    const run = async () =>
      (await runValidators([validator])).map((each) => [each.vrps, refusalsIn(each)]);
    const first = await run();
    const last = String(first) === String([vrps, []]) ? first : await run();
    expect({ [validator.name]: last }).toEqual({ [validator.name]: [[vrps, []]] });
  };
  const [{ problem }] = await Promise.all([web.follow(), ...validators.map(follows)]);
  expect(problem).toBeNull();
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
  const unheld = validate(krills.ours.tree);
  expect([...unheld.difference(valid)]).toEqual([]);
  // Only the copy for rsync has the RIR's fault. A cache would hide it.
  if (life.parentFault === null) {
    expect(life.findCutOff(unheld)).toEqual([]);
    await expectFollowed(valid);
  }
  return valid;
}

async function playEvent(): Promise<string> {
  const name = life.drawEvent(Object.keys(upsets.events));
  const upset = upsets.events[name as keyof typeof upsets.events];
  if (upset) return `${name}: ${await upset()}`;
  const meanwhile = lookMeanwhile(life.randomBelow(800), life.randomBelow(validators.length));
  const [detail] = await Promise.all([life.play(name), meanwhile]);
  return `${name}: ${detail}`;
}

test(
  `validators with caches, the audit and the hold agree after each of ${events} events (seed ${seed})`,
  async () => {
    expect((await check()).size).toBe(9);
    for (let at = 1; at <= events; at += 1) {
      process.stderr.write(`${at} ${(await playEvent()).trim()}\n`);
      if (life.isUnaware) await checkUnaware();
      await upsets.supervise();
      await check();
    }
    process.stderr.write(`${JSON.stringify(seen)}\n`);
  },
  (5 + events) * minuteMs,
);

test.each(outagesFor(seed))(
  'the patched Krill is no worse in a $change whose $server is $fault from its $step on',
  (outage) => compareKrills(outage, place()),
  10 * minuteMs,
);
