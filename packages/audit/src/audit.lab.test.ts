import { cpSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import {
  auditFaults,
  auditFindings,
  type CaAudit,
  hourMs,
  interruptedChange,
  isSound,
  minuteMs,
  noAudit,
} from '@krillmanager/core';
import { readCaConfiguration } from '@krillmanager/krill-data';
import { eventually } from '@krillmanager/testkit/until';
import type { AuditInput } from './audit-cas.ts';
import { embeddedCertificate, readCertificate } from './read-objects.ts';
import { configuredRoa } from './roa-text.ts';
import { parentFaults, redate } from './testing/break-parent.ts';
import { localShell, routerRequest } from './testing/programs.ts';
import { repository, startTestBed } from './testing/test-bed.ts';
import { hashOf } from './validate/publication-point.ts';

jest.setTimeout(3 * minuteMs);

let bed: Awaited<ReturnType<typeof startTestBed>>;
const ca = 'benchmark-0';
const own = (tree: string) => ({ own: { uri: repository, tree, anchor: bed.anchor } });
/** When no change counts as on its way any more. */
const later = { now: () => Date.now() + 2 * hourMs };
const ofCa = async (given: Partial<AuditInput> = {}) =>
  (await bed.audit({ ...later, ...given })).find(({ handle }) => handle === ca) as CaAudit;

/** The CA alone is ours. All above it is in another Krill and another repository. */
function belowRir(tree: string, from = bed.data) {
  const data = bed.copyOf(from);
  rmSync(join(data, 'cas/testbed'), { recursive: true });
  return {
    data,
    own: { uri: `${repository}${ca}/`, tree: join(tree, ca) },
    shell: bed.shellFor(tree),
  };
}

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

test.each(Object.entries(parentFaults))(
  "no ROA is valid, or on its way, if the parent's %s",
  async (_, spoil) => {
    const tree = bed.copyOf(bed.published);
    spoil(tree, bed.data);
    expect(bed.validate(tree)).toEqual([]);
    expect(await ofCa({ ...belowRir(tree), now: Date.now })).toMatchObject({
      valid: 0,
      pending: [],
      reasons: [{ reason: 'chain', roas: { length: 2 } }],
    });
  },
);

test("an issuer's outdated URI makes ROAs unchecked, not invalid", async () => {
  const tree = bed.copyOf(bed.published);
  const [issuer = ''] = globSync(`${tree}/*.cer`);
  for (const move of [() => cpSync(bed.anchor.file, issuer), () => rmSync(issuer)]) {
    move();
    const unchecked = expect.stringContaining('is no longer at');
    expect(await ofCa(belowRir(tree))).toMatchObject({ valid: 0, reasons: [], unchecked });
  }
});

test('our own files are still checked if the parent is unreachable', async () => {
  const tree = bed.copyOf(bed.published);
  const alone = () => ofCa({ ...belowRir(tree), shell: bed.shellFor(null) });
  expect(await alone()).toMatchObject({ valid: 0, reasons: [], unchecked: expect.any(String) });
  rmSync(globSync(`${tree}/${ca}/0/*.roa`)[0] ?? '');
  expect(await alone()).toMatchObject({
    missing: { length: 2 },
    reasons: [{ reason: 'manifest' }],
  });
});

test('an outdated rsync tree has no valid ROA', async () => {
  const found = await ofCa({ own: { ...own(bed.published).own, outdated: 'behind' } });
  expect(found).toMatchObject({ valid: 0, missing: [], unchecked: 'behind' });
});

test('no ROA is valid without a verdict of rpki-client', async () => {
  const withFilter = (filter: string) => {
    const shell = localShell(bed.shellFor(null).directory);
    return ofCa({
      validator: { ...shell, run: (script) => shell.run(`(${script}) | ${filter}`, '') },
    });
  };
  await expect(withFilter('tail -3')).rejects.toThrow('rpki-client fails');
  const unchecked = expect.stringContaining('no verdict');
  expect(await withFilter('grep -v roa')).toMatchObject({ valid: 0, missing: [], unchecked });
});

test('other repositories are asked again only if the cache is old or damaged', async () => {
  const file = `${bed.data}-cache`;
  const validWith = async (tree: string | null, sinceMs = 0) =>
    (await ofCa({ own: null, shell: bed.shellFor(tree), cache: { file, sinceMs } })).valid;
  expect(await validWith(bed.published)).toBe(2);
  expect(await validWith(null)).toBe(2);
  expect(await validWith(null, later.now())).toBe(0);
  // A server that does not answer is not asked more often either.
  expect(await validWith(bed.published)).toBe(0);
  writeFileSync(file, 'damaged');
  expect(await validWith(bed.published)).toBe(2);
});

test('an edited comment does not count as a pending change', async () => {
  const sinceMs = Date.now();
  bed.krillc(`roas update --ca ${ca} --add`, '10.0.0.0/24 => 64512 # a comment');
  expect((await readCaConfiguration(bed.data, ca, sinceMs)).changedAtMs.size).toBe(0);
});

test('a suspended child is reported as suspended', async () => {
  const child = `--ca testbed --child ${ca}`;
  bed.krillc(`children suspend ${child}`);
  await until(async () => (await ofCa()).reasons[0]?.reason === 'suspended');
  expect(await ofCa({ now: Date.now })).toMatchObject({
    pending: [],
    lostCertificate: false,
    reasons: [{ why: expect.stringContaining(`"krillc children unsuspend ${child}"`) }],
  });
  bed.krillc(`children unsuspend ${child}`);
  await settled(2);
});

test('a ROA that is not valid yet is missing', async () => {
  const file = join(bed.data, `ca_objects/${ca}.json`);
  const beginAt = (atMs: number) => {
    const stored = JSON.parse(readFileSync(file, 'utf8'));
    const objects = stored.classes[0].keys.current_set.published_objects;
    const roa = objects[Object.keys(objects).toSorted()[0] ?? ''];
    const der = Buffer.from(roa.base64, 'base64');
    const signer = embeddedCertificate(der);
    redate(signer, [4, 0], atMs, bed.data, readCertificate(signer)?.issuerId ?? '');
    Object.assign(roa, { base64: der.toString('base64'), hash: hashOf(der) });
    writeFileSync(file, JSON.stringify(stored));
    // Krill signs a new manifest with each change.
    for (const how of ['--add', '--remove'])
      bed.krillc(`roas update --ca ${ca} ${how}`, '10.0.0.9/32 => 1');
  };
  beginAt(Date.now() + hourMs);
  await until(async () => (await ofCa()).reasons.map(({ reason }) => reason).join() === 'object');
  expect(await agreed(bed.data, bed.copyOf(bed.published))).toMatchObject({
    valid: 1,
    reasons: [{ why: expect.stringMatching(/^rpki-client rejects .*not yet valid/) }],
  });
  beginAt(Date.now() - hourMs);
  await settled(2);
});

test('a lagging repository has missing and extra ROAs once they are no longer pending', async () => {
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

test("a certificate that this Krill has yet to publish is not taken for the parent's withdrawal", async () => {
  // Before the parent has published anything, and before the trust anchor has.
  for (const [unpublished, child] of [
    ['testbed', ca],
    ['*.{cer,mft,crl}', 'testbed'],
  ]) {
    const tree = bed.copyOf(bed.published);
    for (const path of globSync(`${tree}/${unpublished}`)) rmSync(path, { recursive: true });
    const cas = await bed.audit({ ...later, ...own(tree) });
    expect(cas.find(({ handle }) => handle === child)).toMatchObject({
      reasons: [{ reason: 'unpublished', why: expect.stringContaining('Krill has not published') }],
      lostCertificate: false,
    });
    expect(JSON.stringify(auditFaults(cas))).not.toContain('parents remove');
  }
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
])(
  'an interrupted %s leaves a ROA %s, and the suggested command repairs it',
  async (how, as, valid) => {
    const roa = '10.0.0.5/32 => 64990';
    await interrupt(how, roa, valid);
    bed.krillc('bulk sync');
    await sleep(3000);
    const found = await agreed(bed.data, bed.copyOf(bed.published));
    expect(found).toMatchObject({
      [as]: [roa],
      reasons: [{ why: interruptedChange, roas: [roa] }],
    });
    const { faults } = auditFindings([found], '', noAudit, 0);
    expect(faults[0]?.todo).toContain(`"krillc roas update --ca ${ca} ${how} '${roa}'"`);
    bed.krillc(`roas update --ca ${ca} ${how}`, roa);
    await settled(valid);
  },
);

test('one corrupt object invalidates everything on its manifest', async () => {
  const tree = bed.copyOf(bed.published);
  const names = readdirSync(join(tree, ca, '0'));
  writeFileSync(join(tree, ca, '0', names.find((name) => name.endsWith('.roa')) ?? ''), 'other');
  expect(await agreed(bed.data, tree)).toMatchObject({
    valid: 0,
    reasons: [{ why: expect.stringContaining('is not as its manifest lists it') }],
  });
});

test('a CA without its key files cannot sign, also beside an HSM that has not made them', async () => {
  const data = bed.copyOf(bed.data);
  rmSync(join(data, 'keys'), { recursive: true });
  for (const hasHsm of [false, true]) {
    const { cannotSign } = await ofCa({ data, hasHsm });
    expect(cannotSign).toMatch(/^Krill does not have its key [\dA-F]{40}$/);
  }
});

test('an overdue manifest is reported before it expires', async () => {
  const after = (hours: number) =>
    ofCa({ now: () => Date.now() + hours * hourMs, lateMs: 8 * hourMs });
  expect(await after(22)).toMatchObject({ valid: 3, cannotSign: expect.stringContaining('late') });
  expect(await after(30)).toMatchObject({
    valid: 0,
    reasons: [{ why: expect.stringMatching(/its manifest \S+ expired/) }],
  });
});

test('other repositories are fetched by rsync, and an unreachable one is unchecked', async () => {
  const shell = bed.shellFor(bed.copyOf(bed.published));
  expect(await ofCa({ own: null, shell })).toMatchObject({ valid: 3, unchecked: null });
  const unknown = await ofCa({ own: null, shell: bed.shellFor(null) });
  expect(unknown).toMatchObject({
    valid: 0,
    missing: [],
    unchecked: expect.stringMatching(/^rsync.lab/),
  });
  expect(isSound(unknown)).toBe(false);
});

test('data from before a key rollover has no valid ROA, because the parent certifies another key', async () => {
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
  expect(await ofCa(fetched)).toMatchObject({
    valid: 0,
    pending: [],
    lostCertificate: true,
    resourcesChanged: false,
  });
});

test('a prefix that the parent has taken away is missing', async () => {
  const [data, tree] = [bed.copyOf(bed.data), bed.copyOf(bed.published)];
  bed.krillc(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/25`);
  bed.krillc(`parents refresh --ca ${ca}`);
  const why = 'no certificate of the CA has this prefix';
  await until(async () => (await ofCa()).reasons[0]?.why === why);
  await sleep(3000);
  expect((await agreed(bed.data, bed.copyOf(bed.published))).missing).toHaveLength(3);

  // The RIR is behind Krill. That is nothing to ask about.
  expect((await ofCa(belowRir(tree))).resourcesChanged).toBe(false);
  // Krill is behind the RIR. That is an outage, and no change of ours is on its way.
  cpSync(join(bed.published, 'testbed'), join(tree, 'testbed'), { recursive: true });
  const unaware = await ofCa({ ...belowRir(tree, data), now: Date.now });
  expect(unaware).toMatchObject({ valid: 0, pending: [], resourcesChanged: true });

  // Krill would ask its second parent, too, which has no certificate for the key.
  const file = join(data, `ca_objects/${ca}.json`);
  const stored = JSON.parse(readFileSync(file, 'utf8'));
  stored.classes[1] = structuredClone(stored.classes[0]);
  stored.classes[1].keys.current_set.signing_cert.uri = `${repository}testbed/0/gone.cer`;
  writeFileSync(file, JSON.stringify(stored));
  expect((await ofCa(belowRir(tree, data))).resourcesChanged).toBe(false);
});

test('an ASPA with AS0 and other providers is reported, with a command that repairs it', async () => {
  // Debian 12's rpki-client rejects all ASPAs, so this does not ask whether one is valid.
  const named = async () =>
    auditFaults(await bed.audit(later)).filter(({ what }) => what.includes('AS0 beside'));
  bed.krillc('aspas add --ca testbed --aspa', 'AS64497 => AS0, AS9');
  const [fault] = await eventually(named, ({ length }) => length > 0, 2 * minuteMs);
  expect(fault).toMatchObject({
    code: 'objects-invalid',
    what: expect.stringContaining('the ASPA AS64497 => AS0, AS9 is not valid'),
  });
  bed.krillc(/"krillc (.*)"/.exec(fault?.what ?? '')?.[1] ?? '');
  expect(await named()).toEqual([]);
  bed.krillc('aspas remove --ca testbed --customer AS64497');
});

test("ASPAs, router keys and suspensions are the same in Krill's commands and in its snapshot", async () => {
  bed.krillc('aspas add --ca testbed --aspa', 'AS64496 => AS10, AS9');
  bed.krillc(`bgpsec add --ca testbed --asn AS64496 --csr ${routerRequest(`${bed.data}-router`)}`);
  bed.krillc(`children suspend --ca testbed --child ${ca}`);
  const read = async () => {
    const { aspas, routerKeys, suspended, childByKey } = await readCaConfiguration(
      bed.data,
      'testbed',
    );
    return { aspas, routerKeys, suspended, childByKey };
  };
  await until(async () => (await bed.audit()).some(({ routerKeys }) => routerKeys.valid === 1));
  const before = await read();
  expect(Object.values(before).map(({ size }) => size)).toEqual([1, 1, 1, 2]);
  await bed.stop();
  for (const task of globSync(`${bed.data}/tasks/pending/*snapshots`)) rmSync(task);
  await bed.start();
  const snapshot = join(bed.data, 'cas/testbed/snapshot.json');
  await until(async () => readFileSync(snapshot, 'utf8').includes('ROUTER'));
  expect(await read()).toEqual(before);
});
