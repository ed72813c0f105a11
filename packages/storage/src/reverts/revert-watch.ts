import { rename } from 'node:fs/promises';
import { json } from 'node:stream/consumers';
import type { Clock, Ip } from '@krillmanager/core';
import {
  field,
  minuteMs,
  onVolume,
  ownAddress,
  parseIp,
  paths,
  recallRecord,
  recordOf,
  rootOnly,
  schemaOf,
} from '@krillmanager/core';
import {
  localStore,
  orWhenMissing,
  runCommand,
  timeInName,
  withoutLinks,
} from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import type { Route } from '@krillmanager/peers/cluster-port/cluster-port';
import { recordsOf } from '../brick/brick-layout.ts';
import { markForHeal } from '../brick/mark-for-heal.ts';
import type { OwnBrick } from '../brick/own-brick.ts';
import { readBrickIds } from '../brick/own-brick.ts';
import { recordComparison } from '../compare/comparison-record.ts';
import type { Meeting, StampAnswer, Stamps } from './judge-stamps.ts';
import { judgeStamps, noStamps } from './judge-stamps.ts';

const stampsPath = '/brick-stamps';
/** On the brick's own disk, which may be reverted without the rest of the server. */
const stampsFile = `${recordsOf(paths.brick)}/krillmanager-stamps.json`;

type StampsByNode = Readonly<Record<string, Stamps>>;

const stampFields = { own: field.number, seen: field.number };
const stampsSchema = schemaOf<StampsByNode>(() => field.map(field.object(stampFields)));
const answerSchema = recordOf<StampAnswer>(() => ({
  ...stampFields,
  isBooting: field.flag,
  hasData: field.flag,
  isAhead: field.flag,
}));

export interface RevertPorts extends AskingMachine {
  readonly brick: Pick<OwnBrick, 'report'>;
  readonly clock: Clock;
}

/** GlusterFS takes a reverted brick for a current one. This finds it, and has it healed from the newer ones. */
export function revertWatch(
  machine: RevertPorts,
  isBooting: boolean,
  record: (text: string) => void,
) {
  const { local, brick, clock } = machine;
  let queue: Promise<unknown> = Promise.resolve();
  /** One at a time. So no stamp is told before it is durable, where a power cut would look like a revert. */
  const update = (change: (stored: StampsByNode) => StampsByNode): Promise<StampsByNode> => {
    const updated = queue.then(async () => {
      const stored = (await recallRecord(local, stampsFile, stampsSchema).catch(() => null)) ?? {};
      const all = { ...stored, ...change(stored) };
      const text = JSON.stringify(all);
      if (text !== JSON.stringify(stored)) await local.write(stampsFile, text, rootOnly);
      return all;
    });
    queue = updated.catch(() => undefined);
    return updated;
  };

  const meet = async (self: Ip, ip: Ip, ours: Stamps): Promise<Meeting> => {
    const query = new URLSearchParams({ for: self, own: String(ours.own) });
    const answer = await askNode(machine, ip, `${stampsPath}?${query}`, 3000);
    const theirs = await json(answer).catch(() => null);
    if (answerSchema(theirs)) return { ip, ours, theirs };
    if (answer.statusCode !== 404) throw new Error(`${ip} has status ${answer.statusCode}`);
    // It has an earlier release, or an empty disk.
    return { ip, ours, theirs: { ...noStamps, isBooting: false, hasData: false, isAhead: false } };
  };

  /** Null if this node has no brick. */
  const readOwn = async () => {
    const [{ settings }, report] = [await localStore(local).recall(), await brick.report()];
    const self = ownAddress(settings?.nodes ?? [], machine.addresses());
    if (self === null || report === null) return null;
    return {
      self,
      aheadOf: report.aheadOf ?? [],
      hasData: report.complete && settings?.storage.arbiter !== self,
    };
  };

  const checkNow = async () => {
    const here = await readOwn();
    const ids = await orWhenMissing(new Map<Ip, string>(), readBrickIds());
    if (here === null || !ids.has(here.self)) return null;
    const { self, hasData } = here;
    const stored = await update(() => ({}));
    const others = [...ids.keys()].filter((ip) => ip !== self);
    const asked = others.map((ip) => meet(self, ip, stored[ip] ?? noStamps).catch(() => []));
    const meetings = (await Promise.all(asked)).flat();
    const silent = others.length - meetings.length;
    const judge = { hasData, isBooting, lacksAnswer: silent > 0, nowMs: clock.now() };
    const { toHeal, isReverted, isAtRisk, stamps } = judgeStamps(meetings, judge);
    if (isAtRisk) await saveOutvoted(machine);
    if (toHeal.length > 0) {
      record(`the brick on ${toHeal.join(' and ')} was reverted: it is healed from this one`);
      await markForHeal(toHeal.flatMap((ip) => ids.get(ip) ?? []));
    }
    if (toHeal.length > 0 || isReverted)
      await recordComparison(local, { atMs: 0, awaitsHeal: true });
    await update((now) => mergeStamps(stored, stamps, now));
    // Until the others have the new stamps, they would not find a revert to a moment ago.
    const changed = meetings.filter(({ ip, ours }) => stamps[ip]?.own !== ours.own);
    await Promise.allSettled(changed.map(({ ip, ours }) => meet(self, ip, stamps[ip] ?? ours)));
    const booting = meetings.filter(({ theirs }) => theirs.isBooting).length;
    return {
      isReverted,
      booting,
      running: meetings.length - booting,
      silent,
    };
  };

  let checking: ReturnType<typeof checkNow> | null = null;
  /** Null if this node has no brick. */
  const check = (): ReturnType<typeof checkNow> => {
    checking ??= checkNow().finally(() => {
      checking = null;
    });
    return checking;
  };

  const route: Route = async (query, to) => {
    const caller = parseIp(query.get('for') ?? '');
    const here = await readOwn();
    if (here === null) return void to.writeHead(404).end();
    const told = Number(query.get('own')) || 0;
    const all = await update(({ [caller]: { own, seen } = noStamps }) => ({
      [caller]: { own, seen: Math.max(seen, told) },
    }));
    const stamps = all[caller] ?? noStamps;
    const isAhead = here.aheadOf.includes(caller);
    to.end(
      JSON.stringify({
        ...stamps,
        isBooting,
        isAhead,
        hasData: here.hasData,
      } satisfies StampAnswer),
    );
    // The caller's glusterd waits for the marks. The regular check reports a failure.
    if (told > 0 && told < stamps.seen) await check().catch(() => undefined);
  };
  return { check, routes: { [stampsPath]: route } };
}

/** Only this brick has the changes that came after the others' snapshot. */
async function saveOutvoted({ local, clock }: RevertPorts): Promise<void> {
  // A second copy could be of a brick that the others have begun to overwrite.
  if ((await local.list(paths.outvoted)).length > 0) return;
  const partial = `${paths.outvoted}.partial`;
  await local.remove(partial);
  await local.directory(partial, { ...rootOnly, mode: 0o700 });
  const copy = `${partial}/data-${timeInName(new Date(clock.now()))}`;
  await withoutLinks(paths.brick, (view) =>
    runCommand(['cp', '-rp', `${view}/${onVolume.krillData}`, copy], {
      timeoutMs: 5 * minuteMs,
    }),
  );
  await local.sync(copy);
  await rename(partial, paths.outvoted);
  await local.sync(paths.outvoted);
}

/** A stamp that another brick has told during the check stays. */
const mergeStamps = (before: StampsByNode, judged: StampsByNode, now: StampsByNode): StampsByNode =>
  Object.fromEntries(
    Object.entries(judged).map(([ip, stamps]) => [
      ip,
      now[ip]?.seen === before[ip]?.seen ? stamps : { ...stamps, seen: now[ip]?.seen ?? 0 },
    ]),
  );
