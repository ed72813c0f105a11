import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import {
  auditFindings,
  type CaAudit,
  hourMs,
  interruptedChange,
  isSound,
  minuteMs,
  noAudit,
} from '@krillmanager/core';
import { readCaConfiguration } from '@krillmanager/krill-data';
import { eventually } from '../../testkit/src/proof/until.ts';
import type { Audited } from './audit-cas.ts';
import { configuredRoa } from './roa-text.ts';
import { repository, startTestBed } from './testing/test-bed.ts';

jest.setTimeout(3 * minuteMs);

let bed: Awaited<ReturnType<typeof startTestBed>>;
const ca = 'benchmark-0';
const own = (tree: string) => ({ own: { uri: repository, tree } });
/** When no change counts as on its way any more. */
const later = { now: () => Date.now() + 2 * hourMs };
const ofCa = async (given: Partial<Audited> = {}) =>
  (await bed.audit({ ...later, ...given })).find(({ handle }) => handle === ca) as CaAudit;

/** Errors do not count, because Krill replaces its files meanwhile. */
const until = (isDone: () => Promise<boolean>) =>
  eventually(isDone, Boolean, 2 * minuteMs, () => String(isDone));

const settled = (configured: number) =>
  until(async () => {
    const cas = await bed.audit(later);
    return (
      cas.every(isSound) && cas.some((each) => each.handle === ca && each.valid === configured)
    );
  });

/** The audit of a CA, after rpki-client has agreed with it. */
async function agreed(data: string, tree: string): Promise<CaAudit> {
  const found = await ofCa({ data, ...own(tree) });
  const configured = [...(await readCaConfiguration(data, ca)).roas].map(configuredRoa);
  const valid = [...configured.filter((roa) => !found.missing.includes(roa)), ...found.extra];
  expect(bed.validate(tree).toSorted()).toEqual(valid.toSorted());
  return found;
}

beforeAll(async () => {
  bed = await startTestBed(1, 2);
  await settled(2);
}, 10 * minuteMs);

afterAll(() => bed.remove());

test('all that Krill has published is valid', async () => {
  expect(await agreed(bed.data, bed.copyOf(bed.published))).toMatchObject({
    configured: 2,
    valid: 2,
    missing: [],
    extra: [],
    cannotSign: null,
    unchecked: null,
  });
});

test('a repository that is behind has missing and extra ROAs, after their time', async () => {
  const [tree, data] = [bed.copyOf(bed.published), bed.copyOf(bed.data)];
  const added = '10.0.0.0/24-25 => 64999';
  bed.krillc(`roas update --ca ${ca} --add`, added);
  await settled(3);
  expect(await ofCa({ ...own(tree), now: Date.now })).toMatchObject({
    pending: [added],
    missing: [],
  });
  expect(await agreed(bed.data, tree)).toMatchObject({
    missing: [added],
    reasons: [{ why: 'it is not published', roas: [added] }],
  });
  expect(await agreed(data, bed.copyOf(bed.published))).toMatchObject({
    extra: [added],
    reasons: [{ why: 'it is still published', roas: [added] }],
  });
});

/** Leaves what a Krill without our patches does if it is stopped: the objects, and no command. */
async function interrupt(change: string, roa: string, valid: number): Promise<void> {
  const before = bed.copyOf(join(bed.data, 'cas', ca));
  bed.krillc(`roas update --ca ${ca} ${change}`, roa);
  await settled(valid);
  await bed.stop();
  rmSync(join(bed.data, 'cas', ca), { recursive: true });
  cpSync(before, join(bed.data, 'cas', ca), { recursive: true });
  await bed.start();
}

test.each([
  ['--add', 'extra', 4],
  ['--remove', 'missing', 3],
])('an interrupted %s leaves a ROA %s, and the named command mends it', async (how, as, valid) => {
  const roa = '10.0.0.5/32 => 64990';
  await interrupt(how, roa, valid);
  bed.krillc('bulk sync');
  await sleep(3000);
  const found = await agreed(bed.data, bed.copyOf(bed.published));
  expect(found).toMatchObject({ [as]: [roa], reasons: [{ why: interruptedChange, roas: [roa] }] });
  const { faults } = auditFindings([found], '', noAudit, 0);
  expect(faults[0]?.todo).toContain(`"krillc roas update --ca ${ca} ${how} '${roa}'"`);
  bed.krillc(`roas update --ca ${ca} ${how}`, roa);
  await settled(valid);
});

test('one damaged object spoils all that its manifest lists', async () => {
  const tree = bed.copyOf(bed.published);
  const names = readdirSync(join(tree, ca, '0'));
  writeFileSync(join(tree, ca, '0', names.find((name) => name.endsWith('.roa')) ?? ''), 'other');
  expect(await agreed(bed.data, tree)).toMatchObject({
    valid: 0,
    reasons: [{ why: expect.stringContaining('is not as its manifest lists it') }],
  });
});

test('a CA without its keys cannot sign, unless they may be in an HSM', async () => {
  const data = bed.copyOf(bed.data);
  rmSync(join(data, 'keys'), { recursive: true });
  expect((await ofCa({ data })).cannotSign).toMatch(/^Krill does not have its key [\dA-F]{40}$/);
  expect((await ofCa({ data, hasHsm: true })).cannotSign).toBeNull();
});

test('a manifest is late before it expires', async () => {
  const after = (hours: number) =>
    ofCa({ now: () => Date.now() + hours * hourMs, lateMs: 8 * hourMs });
  expect(await after(22)).toMatchObject({ valid: 3, cannotSign: expect.stringContaining('late') });
  expect(await after(30)).toMatchObject({
    valid: 0,
    reasons: [{ why: expect.stringContaining('manifest expired') }],
  });
});

test('other repositories are read by rsync; one out of reach is not checked', async () => {
  const shell = bed.shellFor(bed.copyOf(bed.published));
  expect(await ofCa({ own: null, shell })).toMatchObject({ valid: 3, unchecked: null });
  const unknown = await ofCa({ own: null, shell: bed.shellFor(null) });
  expect(unknown).toMatchObject({
    valid: 0,
    missing: [],
    unchecked: expect.stringMatching(/^rsync.lab/),
  });
  expect(isSound(unknown)).toBe(true);
});

test('data from before a key roll has no valid ROA, because the parent names another key', async () => {
  const [data, tree] = [bed.copyOf(bed.data), bed.copyOf(bed.published)];
  const keys = () =>
    JSON.parse(bed.krillc(`--format json show --ca ${ca}`)).resource_classes[0].keys;
  bed.krillc(`keyroll init --ca ${ca}`);
  await until(async () => 'roll_new' in keys());
  bed.krillc(`keyroll activate --ca ${ca}`);
  await until(async () => 'active' in keys());
  await until(async () => (await ofCa({ data })).lostCertificate);
  await settled(3);

  const restored = bed.copyOf(bed.published);
  rmSync(join(restored, ca), { recursive: true });
  cpSync(join(tree, ca), join(restored, ca), { recursive: true });
  expect(await agreed(data, restored)).toMatchObject({ valid: 0, lostCertificate: true });
  // It is no change that is on its way, and other repositories show it, too.
  const fetched = { data, own: null, shell: bed.shellFor(restored), now: Date.now };
  expect(await ofCa(fetched)).toMatchObject({ valid: 0, pending: [], lostCertificate: true });
});

test('a prefix that the parent has taken away is missing', async () => {
  bed.krillc(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/25`);
  bed.krillc(`parents refresh --ca ${ca}`);
  const why = 'no certificate of the CA has this prefix';
  await until(async () => (await ofCa()).reasons[0]?.why === why);
  await sleep(3000);
  expect((await agreed(bed.data, bed.copyOf(bed.published))).missing).toHaveLength(3);
});
