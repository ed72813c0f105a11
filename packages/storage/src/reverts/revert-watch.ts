import { json } from 'node:stream/consumers';
import {
  type Clock,
  field,
  type Ip,
  loadRecord,
  oneAtATime,
  ownAddress,
  parseIp,
  paths,
  recordOf,
  rootOnly,
} from '@krillmanager/core';
import { localStore, orWhenMissing, type Route } from '@krillmanager/host';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import { stampsFileOf } from '../brick/brick-layout.ts';
import { markForHeal } from '../brick/mark-for-heal.ts';
import { type OwnBrick, readBrickIds } from '../brick/own-brick.ts';
import { type Stamps, type StampsByNode, stampFields, stampsSchema } from '../brick/stamps.ts';
import { recordComparison } from '../compare/comparison-record.ts';
import { judgeStamps, noStamps, type Peer, type StampAnswer, showsRevert } from './judge-stamps.ts';
import { saveOutvoted } from './save-outvoted.ts';

const stampsPath = '/brick-stamps';
const stampsFile = stampsFileOf(paths.brick);

const answerSchema = recordOf(() => ({
  ...stampFields,
  isBooting: field.flag,
  hasData: field.flag,
  isAhead: field.flag,
}));

export interface RevertPorts extends AskingMachine {
  readonly brick: Pick<OwnBrick, 'report'>;
  readonly clock: Clock;
}

interface RevertOptions {
  readonly isBooting: boolean;
  readonly record: (text: string) => void;
  /** Is called while the stamps still show the revert, of this brick or another. */
  readonly onRevert?: () => void;
  /** Such a brick is neither healed, nor does it overwrite another. */
  readonly isBarred: (node: Ip) => boolean;
}

/**
 * GlusterFS takes a brick that was reverted to a snapshot for a current one. This finds such a brick, and has it
 * healed from the newer ones. Each brick stores two rising numbers (stamps) for each peer: its `own`, and the peer's
 * as last `seen`. An `own` below the peer's `seen` proves a revert.
 */
export function revertWatch(
  machine: RevertPorts,
  { isBooting, isBarred, record, onRevert = () => undefined }: RevertOptions,
) {
  const { local, brick, clock } = machine;
  const enqueue = oneAtATime();
  /** One at a time, so that no stamp is sent before it is durable. Otherwise a power cut would look like a revert. */
  const updateStamps = (change: (oldStamps: StampsByNode) => StampsByNode): Promise<StampsByNode> =>
    enqueue(async () => {
      const oldStamps = (await loadRecord(local, stampsFile, stampsSchema).catch(() => null)) ?? {};
      const newStamps = { ...oldStamps, ...change(oldStamps) };
      const text = JSON.stringify(newStamps);
      if (text !== JSON.stringify(oldStamps)) await local.write(stampsFile, text, rootOnly);
      return newStamps;
    });

  const swapStamps = async (self: Ip, ip: Ip, ours: Stamps): Promise<Peer> => {
    const query = new URLSearchParams({
      for: self,
      own: String(ours.own),
      seen: String(ours.seen),
    });
    const answer = await askNode(machine, ip, `${stampsPath}?${query}`, 3000);
    const theirs = answerSchema.parse(await json(answer).catch(() => null));
    if (theirs) return { ip, ours, theirs };
    if (answer.statusCode !== 404) throw new Error(`${ip} has status ${answer.statusCode}`);
    // It has an empty disk.
    return { ip, ours, theirs: { ...noStamps, isBooting: false, hasData: false, isAhead: false } };
  };

  /** Null if this node has no brick. */
  const readOwnBrick = async () => {
    const [{ settings }, report] = [await localStore(local).load(), await brick.report()];
    const self = ownAddress(settings?.nodes ?? [], machine.addresses());
    if (self === null || report === null) return null;
    const hasData = report.complete && settings?.storage.arbiter !== self;
    return { self, hasData, aheadOf: report.aheadOf ?? [] };
  };

  const checkNow = async () => {
    const ownBrick = await readOwnBrick();
    const brickIds = await orWhenMissing(new Map<Ip, string>(), readBrickIds());
    if (ownBrick === null || !brickIds.has(ownBrick.self)) return null;
    const { self, hasData } = ownBrick;
    if (isBarred(self)) return null;
    const oldStamps = await updateStamps(() => ({}));
    const others = [...brickIds.keys()].filter((ip) => ip !== self && !isBarred(ip));
    const askPeer = (ip: Ip) => swapStamps(self, ip, oldStamps[ip] ?? noStamps).catch(() => []);
    const peers = (await Promise.all(others.map(askPeer))).flat();
    const hasSilentPeer = peers.length < others.length;
    const ownState = { hasData, isBooting, hasSilentPeer, nowMs: clock.now() };
    const { toHeal, isReverted, isAtRisk, stamps } = judgeStamps(peers, ownState);
    const hasFoundRevert = toHeal.length > 0 || isReverted;
    if (hasFoundRevert) onRevert();
    if (isAtRisk) await saveOutvoted(local, clock);
    if (toHeal.length > 0) {
      record(`the brick on ${toHeal.join(' and ')} was reverted: it is healed from this one`);
      await markForHeal(toHeal.flatMap((ip) => brickIds.get(ip) ?? []));
    }
    if (hasFoundRevert) await recordComparison(local, { atMs: 0, awaitsHeal: true });
    await updateStamps((storedStamps) => mergeStamps(oldStamps, stamps, storedStamps));
    // Until the others have the new stamps, they would not find a revert to a moment ago.
    const peersToUpdate = peers.filter(({ ip, ours }) => stamps[ip]?.own !== ours.own);
    await Promise.allSettled(
      peersToUpdate.map(({ ip, ours }) => swapStamps(self, ip, stamps[ip] ?? ours)),
    );
    return { isReverted, hasSilentPeer, answers: peers.map(({ theirs }) => theirs) };
  };

  let runningCheck: ReturnType<typeof checkNow> | null = null;
  /** Null if this node has no brick. */
  const check = (): ReturnType<typeof checkNow> => {
    runningCheck ??= checkNow().finally(() => {
      runningCheck = null;
    });
    return runningCheck;
  };

  const route: Route = async (query, response) => {
    const caller = parseIp(query.get('for') ?? '');
    const ownBrick = await readOwnBrick();
    if (ownBrick === null) return void response.writeHead(404).end();
    if (isBarred(caller) || isBarred(ownBrick.self)) return void response.writeHead(503).end();
    const callerStamp = Number(query.get('own')) || 0;
    const newStamps = await updateStamps(({ [caller]: { own, seen } = noStamps }) => ({
      [caller]: { own, seen: Math.max(seen, callerStamp) },
    }));
    const stamps = newStamps[caller] ?? noStamps;
    const isAhead = ownBrick.aheadOf.includes(caller);
    const answer: StampAnswer = { ...stamps, isBooting, isAhead, hasData: ownBrick.hasData };
    response.end(JSON.stringify(answer));
    // The caller's glusterd waits for the marks. The regular check reports a failure.
    if (showsRevert(callerStamp, stamps.seen)) await check().catch(() => undefined);
  };
  return { check, routes: { [stampsPath]: route } };
}

/** A stamp that another brick has sent during the check stays. */
function mergeStamps(oldStamps: StampsByNode, newStamps: StampsByNode, storedStamps: StampsByNode) {
  const entries = Object.entries(newStamps).map(([ip, stamps]) => {
    const seen = storedStamps[ip]?.seen;
    return [ip, seen === oldStamps[ip]?.seen ? stamps : { ...stamps, seen: seen ?? 0 }] as const;
  });
  return Object.fromEntries(entries);
}

export type RevertWatch = ReturnType<typeof revertWatch>;
