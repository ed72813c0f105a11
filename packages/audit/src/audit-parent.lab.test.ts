// The manifests above our CA, in another Krill. A full run of rpki-client judges each case first.

import { chmodSync, cpSync, globSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { type CaAudit, hourMs, isSound, minuteMs } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { type AuditInput, auditCas } from './audit-cas.ts';
import type { Shell } from './shell.ts';
import { corruptSignature } from './testing/break-parent.ts';
import { forgeManifest, type ManifestChange, otherChildren } from './testing/forge-manifest.ts';
import { fullRun, localShell, rsyncShell } from './testing/programs.ts';
import { repository } from './testing/test-bed.ts';
import { startTwoKrills, type TwoKrills } from './testing/two-krills.ts';
import { hashOf } from './validate/publication-point.ts';

jest.setTimeout(5 * minuteMs);

const dir = temporaryDirectory();
const cleanup = new AsyncDisposableStack();
const roa = '10.0.0.0/24 => 64496';
const parentDirectory = 'testbed/0';
let krills: TwoKrills;
let places = 0;

const place = () => join(dir, `scratch-${places++}`);
const rirWith = (tree: string) => ({ 'rir.lab': { repo: tree, ta: krills.anchors } });
const manifestIn = (tree: string, directory = parentDirectory): string =>
  globSync(join(tree, directory, '*.mft'))[0] ?? '';

function copyOfRir(): string {
  const tree = place();
  cpSync(krills.rir.tree, tree, { recursive: true });
  return tree;
}

function forged(change: ManifestChange, directory = parentDirectory): string {
  const tree = copyOfRir();
  forgeManifest(manifestIn(tree, directory), krills.rir.data, change);
  return tree;
}

const validate = (tree: string) =>
  fullRun(
    place(),
    { ...rirWith(tree), 'rsync.lab': { repo: krills.ours.tree } },
    join(krills.anchors, 'ta.tal'),
  );

/** Each run of rsync gets the tree that `treeFor` gives. Null: the server refuses. */
function rirShell(treeFor: (request: string) => string | null): Shell {
  const directory = place();
  return {
    directory,
    run: (script, request) => {
      const tree = treeFor(request);
      return rsyncShell(directory, tree === null ? { 'rir.lab': {} } : rirWith(tree)).run(
        script,
        request,
      );
    },
  };
}

async function audit(rir: string | Shell, overrides: Partial<AuditInput> = {}) {
  const { cas } = await auditCas({
    data: krills.ours.data,
    own: { uri: repository, tree: krills.ours.tree },
    shell: typeof rir === 'string' ? rirShell(() => rir) : rir,
    validator: localShell(place()),
    hasHsm: false,
    lateMs: 0,
    // No change counts as pending any more.
    now: () => Date.now() + 2 * hourMs,
    ...overrides,
  });
  return cas.find(({ handle }) => handle === 'top') as CaAudit;
}

const valid = { valid: 1, reasons: [], unchecked: null };
const rejected = (reason: string, why: RegExp) => ({
  valid: 0,
  missing: [roa],
  reasons: [{ reason, why: expect.stringMatching(why) }],
});

const nameOf = (hashByName: Map<string, string>, extension: string): string =>
  [...hashByName.keys()].find((name) => name.endsWith(extension)) ?? '';
const without = (extension: string): ManifestChange => ({
  editFiles: (files) => files.delete(nameOf(files, extension)),
});
const withWrongHash = (extension: string): ManifestChange => ({
  editFiles: (files) => files.set(nameOf(files, extension), hashOf(Buffer.from('other'))),
});

async function awaitCertificate(ca: string): Promise<void> {
  const resources = async (): Promise<string> => {
    krills.ours.run(`parents refresh --ca ${ca}`);
    await krills.settle();
    return krills.ours.json(`show --ca ${ca}`).resources.ipv4;
  };
  await eventually(resources, Boolean, 2 * minuteMs);
}

beforeAll(async () => {
  // Started by root, rpki-client changes to another user.
  chmodSync(dir, 0o755);
  const rrdp = { rir: 'https://rir.lab/rrdp/', ours: 'https://rrdp.lab/rrdp/' };
  krills = await startTwoKrills(dir, rrdp, cleanup);
  krills.addCa('top', 'testbed', '--ipv4 10.0.0.0/16');
  await awaitCertificate('top');
}, 10 * minuteMs);

afterAll(() => cleanup.disposeAsync());

test('an unreachable parent is no failure until the CA has a ROA', async () => {
  const auditAlone = () => audit(rirShell(() => null));
  expect(isSound(await auditAlone())).toBe(true);
  krills.ours.run('roas update --ca top --add', roa);
  await krills.settle();
  await eventually(
    () => audit(krills.rir.tree),
    (ca) => ca.valid === 1,
    2 * minuteMs,
  );
  expect(isSound(await auditAlone())).toBe(false);
});

test.each([parentDirectory, '.'])('a forged manifest without a fault passes: %s', async (where) => {
  const tree = forged({}, where);
  expect(validate(tree)).toEqual([roa]);
  expect(await audit(tree)).toMatchObject(valid);
});

const expired = (): ManifestChange => ({ nextUpdateMs: Date.now() - 5000 });

function damaged(damage: (file: string) => void): string {
  const tree = copyOfRir();
  damage(manifestIn(tree));
  return tree;
}

test.each<[string, () => string, string, RegExp]>([
  ['has expired', () => forged(expired()), 'chain', /testbed.*\.mft expired at/],
  [
    'is not valid yet',
    () => forged({ thisUpdateMs: Date.now() + 3 * hourMs }),
    'chain',
    /\.mft is not valid before/,
  ],
  ['lacks our certificate', () => forged(without('.cer')), 'withdrawn', /does not list .*\.cer/],
  ['lacks the CRL', () => forged(without('.crl')), 'chain', /does not list .*\.crl/],
  ['has another certificate', () => forged(withWrongHash('.cer')), 'chain', /another hash.*\.cer/],
  ['has another CRL', () => forged(withWrongHash('.crl')), 'chain', /another hash.*\.crl/],
  ['is missing', () => damaged(rmSync), 'chain', /\.mft is not published/],
  ['is empty', () => damaged((file) => writeFileSync(file, '')), 'chain', /is malformed/],
  [
    'has a wrong signature',
    () => damaged((file) => corruptSignature(file, '')),
    'chain',
    /rpki-client rejects .*\.mft/,
  ],
])("no ROA is valid if the parent's manifest %s", async (_, makeTree, reason, why) => {
  const tree = makeTree();
  expect(validate(tree)).toEqual([]);
  expect(await audit(tree)).toMatchObject(rejected(reason, why));
});

test("a new ROA does not excuse the parent's expired manifest", async () => {
  const found = await audit(forged(expired()), { now: Date.now });
  expect(found).toMatchObject({ ...rejected('chain', /expired at/), pending: [] });
});

test("a new certificate that the parent's manifest does not list yet is pending", async () => {
  const found = await audit(forged(without('.cer')), { now: Date.now });
  expect(found).toMatchObject({ valid: 0, pending: [roa], reasons: [] });
});

test("no ROA is valid if the trust anchor's manifest has expired", async () => {
  const tree = forged(expired(), '.');
  expect(validate(tree)).toEqual([]);
  expect(await audit(tree)).toMatchObject(rejected('chain', /repo\/\w+\.mft expired at/));
});

test("a parent's certificate that is left at its former URI proves nothing", async () => {
  const [certificate = ''] = globSync(join(krills.rir.tree, '*.cer')).map((file) => basename(file));
  const rename: ManifestChange['editFiles'] = (files) =>
    files.set('moved.cer', files.get(certificate) ?? '').delete(certificate);
  const tree = forged({ editFiles: rename }, '.');
  cpSync(join(tree, certificate), join(tree, 'moved.cer'));
  const unchecked = expect.stringContaining('does not list');
  expect(await audit(tree)).toMatchObject({ valid: 0, reasons: [], unchecked });
});

/** Answers with `first` until the parent's manifest has been fetched, and then with `later`. */
function changingRir(first: string, later: string | null) {
  const manifestRequests: string[] = [];
  const shell = rirShell((request) => {
    const tree = manifestRequests.length === 0 ? first : later;
    if (request.includes(basename(manifestIn(first)))) manifestRequests.push(request);
    return tree;
  });
  return { shell, manifestRequests };
}

test('a mismatch is fetched again in one connection, and the cache keeps the new files', async () => {
  const { shell, manifestRequests } = changingRir(forged(withWrongHash('.crl')), krills.rir.tree);
  const cache = { file: place(), sinceMs: 0 };
  expect(await audit(shell, { cache })).toMatchObject(valid);
  const extensions = manifestRequests.map((request) => request.match(/\.(mft|crl|cer)\b|\n/g));
  expect(extensions.at(-1)).toEqual(['.mft', '.cer', '.crl', '\n']);
  const silent = rirShell(() => null);
  expect(await audit(silent, { cache })).toMatchObject(valid);
});

test('a cached mismatch is not reported after the parent has repaired it', async () => {
  const cache = { file: place(), sinceMs: 0 };
  expect((await audit(forged(expired()), { cache })).valid).toBe(0);
  expect(await audit(krills.rir.tree, { cache })).toMatchObject(valid);
  const silent = rirShell(() => null);
  expect(await audit(silent, { cache })).toMatchObject(valid);
});

test('a mismatch that cannot be fetched again is not checked', async () => {
  const { shell } = changingRir(forged(withWrongHash('.cer')), null);
  const unchecked = expect.stringContaining('rir.lab does not answer');
  expect(await audit(shell)).toMatchObject({ valid: 0, reasons: [], unchecked });
});

test('a parent that publishes between two fetches is no fault', async () => {
  const before = copyOfRir();
  // A new ROA gives the parent a new CRL and a new manifest.
  krills.rir.run('roas update --ca testbed --add', '192.0.2.0/24 => 64497');
  krills.rir.run('roas update --ca testbed --remove', '192.0.2.0/24 => 64497');
  await krills.settle();
  const requests: string[] = [];
  const shell = rirShell((request) => (requests.push(request) === 1 ? before : krills.rir.tree));
  expect(await audit(shell)).toMatchObject(valid);
  const name = basename(manifestIn(before));
  expect(requests.filter((request) => request.includes(name))).toHaveLength(2);
});

function largeRir(childCount: number, isBer = false): string {
  const children = otherChildren(childCount);
  const tree = forged({
    isBer,
    editFiles: (files) => {
      for (const { name, content } of children) files.set(name, hashOf(content));
    },
  });
  const directory = dirname(manifestIn(tree));
  for (const { name, content } of children) writeFileSync(join(directory, name), content);
  return tree;
}

test("of a parent with 30,000 children, only the chain's files are fetched", async () => {
  const tree = largeRir(30_000);
  expect(validate(tree)).toEqual([roa]);
  const shell = rirShell(() => tree);
  expect(await audit(shell)).toMatchObject(valid);
  // Three certificates, and the CRL and the manifest of the two issuers.
  expect(globSync(join(shell.directory, '*/*'))).toHaveLength(7);

  const [ours = ''] = globSync(join(krills.rir.tree, parentDirectory, '*.cer'));
  const editFiles = (files: Map<string, string>) => files.delete(basename(ours));
  forgeManifest(manifestIn(tree), krills.rir.data, { editFiles });
  expect(await audit(tree)).toMatchObject(rejected('withdrawn', /does not list/));
});

test('a manifest in BER is read, although its content has over a hundred parts', async () => {
  const tree = largeRir(6000, true);
  expect(validate(tree)).toEqual([roa]);
  expect(await audit(tree)).toMatchObject(valid);
});

test('a manifest with 300,000 entries is read, and is too large for rpki-client', async () => {
  const editFiles: ManifestChange['editFiles'] = (files) => {
    for (const { name, content } of otherChildren(300_000)) files.set(name, hashOf(content));
  };
  // That reason comes only after the audit has found our certificate and the CRL in it.
  expect(await audit(forged({ editFiles }))).toMatchObject(rejected('chain', /is too large/));
});
