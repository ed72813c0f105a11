/**
 * Incidents for the random test of a CA's life: a burst of serials, a revert to a VM snapshot, and
 * a publisher that sends bad objects. They harm only validators that keep a cache. The repairs of
 * Krill's supervisor run here, too, each by a call of its `poll`.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { manifestRenewalMs, minuteMs } from '@krillmanager/core';
import { prepareData, readNotification } from '@krillmanager/krill-data';
import { krillCapabilities } from '@krillmanager/supervisor/krill/krill-capabilities';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { PublisherGuard } from '@krillmanager/supervisor/publishers/publisher-guard';
import { clockOffsetMs } from '@krillmanager/supervisor/reissue/clock';
import { reissueCas } from '@krillmanager/supervisor/reissue/reissue-cas';
import { recordColdStart } from '@krillmanager/supervisor/reissue/reissue-record';
import { Reissuer } from '@krillmanager/supervisor/reissue/reissuer';
import { StaleSuspensions } from '@krillmanager/supervisor/suspensions/stale-suspensions';
import { OutsidePublisher, refusedObjects } from '@krillmanager/testkit/outside-publisher';
import { eventually } from '@krillmanager/testkit/until';
import type { Life } from './life-events.ts';
import type { TwoKrills } from './two-krills.ts';

export interface Node {
  /** krillsync's directory. */
  readonly state: string;
  /** Publishes Krill's files, or a copy of them, and lets all validators run. None may refuse. */
  readonly validate: (source?: string) => Promise<void>;
  /** The same, at a moment at which they may refuse. */
  readonly validateAllowingRefusal: () => Promise<void>;
}

const neverAborted = new AbortController().signal;
const shell = (script: string, ...argv: readonly string[]) =>
  execFileSync('sh', ['-ec', script, 'sh', ...argv], { stdio: 'pipe' });

export async function openIncidents(life: Life, krills: TwoKrills, node: Node) {
  const { dir, ours, settle } = krills;
  const paths = { ...krillPathsBelow(join(dir, 'supervisor')), data: ours.data };
  for (const file of [paths.clock, paths.reissue]) mkdirSync(dirname(file), { recursive: true });
  const supervision = {
    paths,
    api: ours.api,
    can: krillCapabilities(),
    renewalMs: manifestRenewalMs(ours.settings),
    log: () => undefined,
  };
  // Each of the customer's objects has to reach the validators, not only its first.
  const can = { limitsObjects: false, keepsScratchLocal: false };
  const guard = new PublisherGuard(
    { ...supervision, can, settings: ours.settings, delayMs: 0 },
    neverAborted,
  );
  let suspensions = new StaleSuspensions(supervision, neverAborted);
  const customer = await OutsidePublisher.add(ours.socket, 'customer');

  /** Faster than krillc. @returns once Krill has made a serial of it */
  async function addRoa(roa: string): Promise<void> {
    const [, prefix = '', length, most = length, asn] =
      /^(.+\/(\d+))-?(\d+)? => (\d+)/.exec(roa) ?? [];
    const before = await readNotification(ours.data);
    const added = [{ prefix, max_length: Number(most), asn: Number(asn) }];
    await ours.api.updateRoas('top', { added, removed: [] });
    const endMs = Date.now() + minuteMs;
    while ((await readNotification(ours.data)) === before) {
      if (Date.now() > endMs) throw new Error(`Krill does not publish ${roa}`);
      await sleep(5);
    }
  }

  /** Validators are too slow to see each serial of a burst. So they get copies of them afterwards. */
  async function burst(): Promise<string> {
    const roas = life.inventRoas('top', 3 + life.randomBelow(3));
    const copyPath = (index: number) => join(dir, `serial-${index}`);
    for (const [index, roa] of roas.entries()) {
      await addRoa(roa);
      // Krill may still be removing files that it no longer lists.
      shell('rm -rf $2; cp -al $1/repo/rrdp $2 || true', ours.data, copyPath(index));
    }
    life.record('top', roas, []);
    for (const index of roas.keys()) await node.validate(copyPath(index));
    return `${roas.length} serials`;
  }

  /** The simulated boot time. Without it, a new manifest could get the same date as a lost one. */
  async function bootMs(): Promise<number> {
    const { publishers } = await ours.api.repositoryStats();
    const manifests: { this_update: string }[] = Object(publishers['top']).manifests;
    const latestMs = Math.max(...manifests.map(({ this_update }) => Date.parse(this_update)));
    return Math.max(0, latestMs + 5 * minuteMs - Date.now()) + 1000;
  }

  async function revert(): Promise<string> {
    const start = () => prepareData(ours.data, { publishes: true, suspends: false }, neverAborted);
    await ours.restart(async () => {
      shell('for each; do cp -a $each $each.snapshot; done', ours.data, node.state);
      await start();
    });
    await settle();
    const lostRoas = life.inventRoas('top', life.randomBelow(11));
    for (const roa of lostRoas) await addRoa(roa);
    await settle();
    await node.validate();
    const downMs = await bootMs();
    writeFileSync(
      paths.clock,
      JSON.stringify({ state: 'synchronised', offsetMs: clockOffsetMs() }),
    );
    await ours.restart(async () => {
      shell('for each; do rm -r $each; mv $each.snapshot $each; done', ours.data, node.state);
      await recordColdStart(paths, 'of a revert', neverAborted);
      await start();
      await sleep(downMs);
    });
    if (life.randomBelow(2) === 0) await node.validateAllowingRefusal();
    suspensions = new StaleSuspensions(supervision, neverAborted);
    const reissue = reissueCas(supervision, neverAborted);
    await new Reissuer({ ...supervision, publishes: true, reissue }, neverAborted).poll();
    life.addRoas('top', 1);
    return `validators were ${lostRoas.length} serials ahead`;
  }

  async function misbehave(): Promise<string> {
    const kinds = Object.keys(refusedObjects) as (keyof typeof refusedObjects)[];
    const kind = life.pick(kinds) ?? 'large';
    await customer.publish({ [`1/${life.randomBelow(3)}.roa`]: 2000 + life.randomBelow(1000) });
    const uri = await customer.misbehave(kind);
    await settle();
    await node.validateAllowingRefusal();
    await eventually(
      () => guard.poll().then(() => customer.list()),
      (objects) => !objects.has(uri),
      minuteMs,
      () => `${uri} is still published`,
    );
    return kind;
  }

  return {
    events: {
      'a burst of changes': burst,
      'the server is reverted': revert,
      'a publisher misbehaves': misbehave,
    },
    /** What the supervisor does between two events. */
    supervise: async (): Promise<void> => {
      await settle();
      await suspensions.poll();
      await guard.poll();
    },
  };
}
