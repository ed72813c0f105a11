// Causes each reason of the table in docs/audit.md, and runs the commands that its row has.

import {
  cpSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { auditFaults, auditProblems, hourMs, minuteMs, onVolume } from '@krillmanager/core';
import { confinedFiles } from '@krillmanager/host';
import { openKrillData, readCertifiedKeys } from '@krillmanager/krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { auditCas } from './audit-cas.ts';
import { parentFaults } from './testing/break-parent.ts';
import { localShell, rsyncShell } from './testing/programs.ts';
import { repository } from './testing/test-bed.ts';
import { startTwoKrills, type TwoKrills } from './testing/two-krills.ts';
import { hashOf } from './validate/publication-point.ts';

jest.setTimeout(5 * minuteMs);

const manual = readFileSync(new URL('../../../docs/audit.md', import.meta.url), 'utf8');
const dir = temporaryDirectory();
const ends = new AsyncDisposableStack();
const resources = '--ipv4 10.0.0.0/16 --asn AS64496';
const [roa, otherRoa] = ['10.0.0.0/24 => 64496', '10.0.2.0/24 => 64496'];
let krills: TwoKrills;
let ours: TwoKrills['ours'];
let rir: TwoKrills['rir'];
let places = 0;

async function audit() {
  const place = () => join(dir, `scratch-${places++}`);
  const { cas } = await auditCas({
    data: ours.data,
    own: { uri: repository, tree: ours.tree },
    shell: rsyncShell(place(), { 'rir.lab': { repo: rir.tree, ta: krills.anchors } }),
    validator: localShell(place()),
    hasHsm: false,
    lateMs: 0,
    // No change counts as pending any more.
    now: () => Date.now() + 2 * hourMs,
  });
  return cas;
}

/** @param expected matches lines of "CA reason" */
async function awaitProblems(expected: RegExp): Promise<void> {
  await krills.settle();
  const problems = async () => {
    const cas = await audit();
    const lines = auditProblems(cas).map(({ ca, reason }) => `${ca} ${reason}`);
    return [...lines, ...cas.flatMap(({ unchecked }) => unchecked ?? [])].join('\n');
  };
  await eventually(problems, (text) => expected.test(text), 2 * minuteMs);
}

const awaitValid = () => awaitProblems(/^$/);

/** Asks the parent until the CA has it. An empty task queue does not prove that. */
async function awaitCertificate(ca: string, prefix: string): Promise<void> {
  const prefixes = async (): Promise<string> => {
    ours.run(`parents refresh --ca ${ca}`);
    await krills.settle();
    return ours.json(`show --ca ${ca}`).resources.ipv4;
  };
  await eventually(prefixes, (held) => held === prefix, 2 * minuteMs);
}

/** Runs the row's commands in their order. @param values of its words in capitals */
async function runRemedy(
  reason: string,
  values: Readonly<Record<string, string>> = {},
  only = /./,
) {
  const row = manual.split('\n').find((line) => line.split('|')[1]?.includes(`\`${reason}\``));
  const commands = (row?.match(/(?<=`krillc )[^`]+/g) ?? []).filter((each) => only.test(each));
  expect(commands).not.toEqual([]);
  const words: typeof values = {
    CA: 'top',
    PARENT: 'testbed',
    CHILD: 'child',
    FILE: join(dir, 'response'),
    ROA: roa,
    ...values,
  };
  for (const command of commands) {
    const [first = '', ...rest] = command.split(' ').map((word) => words[word] ?? word);
    ours.run(first, ...rest);
    await krills.settle();
    if (command.startsWith('parents add')) await awaitCertificate('top', '10.0.0.0/16');
  }
}

function enrolAtParent(): void {
  const request = krills.saved(ours.run('parents request --ca top'));
  const response = rir.run(
    `children add --ca testbed --child top ${resources} --request ${request}`,
  );
  writeFileSync(join(dir, 'response'), response);
}

/** Changes a ROA. @returns functions that set a part of Krill's data to its state before, or after */
async function changeRoa(change: string, part: string) {
  const path = join(ours.data, part);
  const save = () => {
    const copy = join(dir, `copy-${places++}`);
    cpSync(path, copy, { recursive: true });
    return async (): Promise<void> => {
      rmSync(path, { recursive: true });
      cpSync(copy, path, { recursive: true });
    };
  };
  const undo = save();
  ours.run(`roas update --ca top ${change}`, otherRoa);
  await awaitValid();
  return { undo, redo: save() };
}

beforeAll(async () => {
  krills = await startTwoKrills(
    dir,
    { rir: 'https://rir.lab/rrdp/', ours: 'https://rrdp.lab/rrdp/' },
    ends,
  );
  ({ ours, rir } = krills);
  krills.addCa('top', 'testbed', resources);
  await awaitCertificate('top', '10.0.0.0/16');
  krills.addCa('child', 'top', '--ipv4 10.0.1.0/24');
  await awaitCertificate('child', '10.0.1.0/24');
  ours.run('roas update --ca top --add', roa);
  ours.run('roas update --ca child --add', '10.0.1.0/24 => 64496');
  await awaitValid();
}, 10 * minuteMs);

afterAll(() => ends.disposeAsync());

test('manifest: the repository has enrolled the CA again', async () => {
  ours.run('pubserver publishers remove --publisher top');
  await krills.settle();
  ours.run(`pubserver publishers add --request ${krills.saved(ours.run('repo request --ca top'))}`);
  await awaitProblems(/top manifest/);
  await runRemedy('manifest');
  await awaitValid();
});

test('suspended', async () => {
  ours.run('children suspend --ca top --child child');
  await awaitProblems(/child suspended/);
  await runRemedy('suspended', { PARENT: 'top', CA: 'child' });
  await awaitValid();
});

test('as0', async () => {
  ours.run('aspas add --ca top --aspa', 'AS64496 => AS0, AS9');
  await awaitProblems(/top as0/);
  await runRemedy('as0', { ASN: 'AS64496' });
  // Debian 12's rpki-client rejects all ASPAs.
  await awaitProblems(/^(top object)?$/);
  ours.run('aspas remove --ca top --customer AS64496');
  await awaitValid();
});

test.each(['--add', '--remove'])('interrupted: %s', async (change) => {
  await ours.restart((await changeRoa(change, 'cas/top')).undo);
  await awaitProblems(/top interrupted/);
  await runRemedy('interrupted', { ROA: otherRoa }, new RegExp(change));
  await awaitValid();
});

test.each([
  ['unpublished', '--add'],
  ['extra', '--remove'],
])('%s: the repository has lost a change', async (reason, change) => {
  const { undo, redo } = await changeRoa(change, 'ca_objects/top.json');
  await undo();
  ours.run('bulk sync');
  await awaitProblems(/top/);
  await redo();
  await awaitProblems(new RegExp(`top ${reason}`));
  await runRemedy(reason);
  await awaitValid();
});

test('object: a ROA has a wrong signature', async () => {
  const file = join(ours.data, 'ca_objects/top.json');
  await ours.restart(async () => {
    const stored = JSON.parse(readFileSync(file, 'utf8'));
    const [object] = Object.values<{ base64: string }>(
      stored.classes[0].keys.current_set.published_objects,
    ).filter((each) => JSON.stringify(each).includes('.roa'));
    const der = Buffer.from(object?.base64 ?? '', 'base64');
    der.fill(1, der.length - 8);
    Object.assign(object ?? {}, { base64: der.toString('base64'), hash: hashOf(der) });
    writeFileSync(file, JSON.stringify(stored));
  });
  // Krill signs a new manifest with each change.
  for (const change of ['--add', '--remove']) ours.run(`roas update --ca top ${change}`, otherRoa);
  await awaitProblems(/^top object/);
  await runRemedy('object');
  await awaitValid();
});

test('chain, parent: only the parent can repair its CRL', async () => {
  parentFaults['CRL has a wrong signature'](rir.tree, rir.data);
  await runRemedy('chain');
  await awaitProblems(/^top chain\nchild parent$/);
  rir.run('roas update --ca testbed --add', '192.0.2.0/24 => 64497');
  await awaitValid();
});

test('leftover: the parent has taken a prefix away', async () => {
  rir.run('children update --ca testbed --child top --ipv4 10.0.1.0/24 --asn AS64496');
  await awaitCertificate('top', '10.0.1.0/24');
  await awaitProblems(/^top leftover$/);
  await runRemedy('leftover');
  await awaitValid();
  rir.run(`children update --ca testbed --child top ${resources}`);
  await awaitCertificate('top', '10.0.0.0/16');
  ours.run('roas update --ca top --add', roa);
  await awaitValid();
});

test('revoked, withdrawn: the parent has enrolled the CA again', async () => {
  rir.run('children remove --ca testbed --child top');
  enrolAtParent();
  ours.run(`parents add --ca top --parent testbed --response ${join(dir, 'response')}`);
  ours.run('parents refresh --ca top');
  await awaitProblems(/top (revoked|withdrawn)/);
  expect(auditFaults(await audit())[0]?.todo).toContain('krillc parents remove --ca top');
  await runRemedy('revoked');
  await awaitValid();
});

test('no-certificate: the CA has left its parent', async () => {
  ours.run('parents remove --ca top --parent testbed');
  await awaitProblems(/top no-certificate/);
  await runRemedy('no-certificate');
  await awaitValid();
});

/** What `restore` does to the data of a stopped Krill. */
async function restore(backup: string, madeAtMs: number): Promise<void> {
  const volume = join(dir, 'volume');
  mkdirSync(join(volume, onVolume.krill), { recursive: true });
  const options = { owner: statSync(dir), readable: async () => ours.data };
  await openKrillData(volume, confinedFiles(volume), options).stage(
    { data: backup, trustAnchor: '', madeAtMs },
    { nowMs: Date.now(), issuedBeforeMs: 8 * hourMs },
    () => undefined,
  );
  rmSync(ours.data, { recursive: true });
  renameSync(join(volume, onVolume.krillRestored), ours.data);
}

test('cannot-sign: a backup brings a lost key back', async () => {
  const [backup, madeAtMs] = [join(dir, 'backup'), Date.now()];
  const addRoa = () => ours.run('roas update --ca top --add', '10.0.3.0/24 => 64496');
  await ours.restart(async () => {
    cpSync(ours.data, backup, { recursive: true });
    for (const { id } of await readCertifiedKeys(ours.data, 'top'))
      rmSync(join(ours.data, 'keys', id));
  });
  await awaitProblems(/^top cannot-sign$/);
  expect(addRoa).toThrow(/key/i);
  await ours.restart(() => restore(backup, madeAtMs));
  addRoa();
  await awaitValid();
});
