/** Takes a CA of the patched and of the unpatched Krill through the same outage. rpki-client judges. */
import { hash } from 'node:crypto';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import {
  type RelayedKrill,
  startRelayedKrill,
} from '@krillmanager/supervisor/testing/relayed-krill';
import { fullRun } from './programs.ts';
import { saveAnchor } from './test-bed.ts';

const steps = ['start', 'activation', 'end'] as const;
const targets = [
  { change: 'rollover', server: 'parent' },
  { change: 'rollover', server: 'repository' },
  { change: 'migration', server: 'parent' },
  { change: 'migration', server: 'repository' },
  { change: 'migration', server: 'new repository' },
] as const;

/** One step and fault for each server, or all of them with `--full`. */
export const outagesFor = (seed: string) =>
  targets.flatMap((target, at) => {
    const outages = steps.flatMap((step) =>
      (['dead', 'silent'] as const).map((fault) => ({ ...target, step, fault })),
    );
    const choice = hash('sha256', `${seed} ${at}`, 'buffer').readUInt32BE() % outages.length;
    return process.env['KRILLMANAGER_FULL'] === '1' ? outages : outages.slice(choice, choice + 1);
  });

type Outage = ReturnType<typeof outagesFor>[number];

const ca = 'member';
const phases = ['not begun', 'roll_pending', 'roll_new', 'roll_old', 'active'];
const timeoutMs = 1500;

export async function compareKrills(outage: Outage, dir: string): Promise<void> {
  await using ends = new AsyncDisposableStack();
  const environment = { KRILL_REVOCATION_WAIT_SECONDS: '3600' };
  const plainKrill = await startRelayedKrill(ends, { which: 'unpatched' });
  const patchedKrill = await startRelayedKrill(ends, { environment });
  const [plain, patched] = await Promise.all([
    openCa(plainKrill, outage, join(dir, 'plain')),
    openCa(patchedKrill, outage, join(dir, 'patched')),
  ]);
  let last = { vrps: patched.validate(), phase: 'not begun' };
  const allSteps = [...steps, 'repair', 'catching up'];
  for (const [at, step] of allSteps.entries()) {
    const [theirs, ours] = await Promise.all([plain.take(step, at), patched.take(step, at)]);
    const mayWait = ours.wait.includes('has not accepted');
    expect({
      step,
      lacks: [...theirs.vrps.difference(ours.vrps)],
      hasLost: [...last.vrps.difference(ours.vrps)],
      isBehind: !mayWait && phases.indexOf(ours.phase) < phases.indexOf(theirs.phase),
      lacksCertificate: theirs.isCertified && !ours.isCertified,
    }).toEqual({ step, lacks: [], hasLost: [], isBehind: false, lacksCertificate: false });
    last = ours;
  }
  expect([last.phase, last.vrps.size]).toEqual(['active', allSteps.length + 1]);
}

async function openCa(krill: RelayedKrill, outage: Outage, dir: string) {
  const [parent, repository, next] = [
    await krill.relay(),
    await krill.relay(),
    await krill.relay(),
  ];
  const failing = { parent, repository, 'new repository': next }[outage.server];
  await krill.addCas([ca], { parent: parent.host, repository: repository.host });
  await krill.addRoas([ca], 65_000);
  await krill.settle();
  mkdirSync(dir, { recursive: true });
  const ta = saveAnchor(krill, join(dir, 'ta'));
  let runs = 0;
  let hasBegun = false;

  const validate = (): ReadonlySet<string> => {
    const repo = join(dir, `tree-${runs++}`);
    cpSync(join(krill.data, 'repo/rsync/current'), repo, { recursive: true });
    const vrps = fullRun(`${repo}-run`, { 'rsync.lab': { repo, ta } }, join(ta, 'ta.tal'));
    return new Set(vrps.filter((vrp) => /=> 650\d\d$/.test(vrp)));
  };
  /** As Krill does five minutes after a failure. */
  const retry = async (): Promise<void> => {
    for (const whom of ['repo', 'parents'] as const) await krill.api.sync(ca, whom);
    await krill.settle();
  };
  /** Krill may refuse that during the outage. The operator then tries again at the next step. */
  const proceed = async (): Promise<void> => {
    if (hasBegun) await krill.run(`keyroll activate --ca ${ca}`);
    else if (outage.change === 'rollover') await krill.run(`keyroll init --ca ${ca}`);
    else await krill.move(ca, 'moved', next.host);
    hasBegun = true;
  };
  /** Each step also brings a ROA, and another AS number from the parent. */
  const take = async (step: string, at: number) => {
    if (step === outage.step) failing.silence(outage.fault === 'dead' ? 0 : timeoutMs);
    if (step === 'repair') {
      failing.answer();
      await retry();
    }
    await proceed().catch(() => undefined);
    await krill.settle();
    const asn = 65_001 + at;
    await krill.addRoas([ca], asn);
    await krill.run(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/24 --asn AS${asn}`);
    await retry();
    // The unpatched Krill refuses the supervisor's call.
    const wait = await krill.superviseOldKeys().catch(() => '');
    await krill.settle();
    const phase = hasBegun ? String(await krill.keyState(ca)) : 'not begun';
    const isCertified = (await krill.api.ca(ca)).resources.asn === `AS${asn}`;
    return { vrps: validate(), phase, wait, isCertified };
  };
  return { validate, take };
}
