import type { ClusterSettings } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { hourMs, minuteMs } from '../model/units.ts';
import { isCalm, votersOf, whyNotBegin, whyNotKeep } from './check-shut-out.ts';
import { type Cause, findCauses } from './find-causes.ts';
import { type HealthPicture, isSameShutOut, type ShutOut } from './health-report.ts';

/** All that an agent remembers between two decisions. Times are monotonic milliseconds. */
export interface ShutOutMemory {
  /** What is shut out, and when it was last known or suspected to fail. */
  readonly held: { readonly shutOut: ShutOut; readonly failedAtMs: number } | null;
  /** The last one that has ended, and how often in a row its nodes had been shut out. */
  readonly last: { readonly nodes: readonly Ip[]; readonly times: number; readonly atMs: number };
}

export const noShutOuts: ShutOutMemory = { held: null, last: { nodes: [], times: 0, atMs: 0 } };

export interface Decision {
  readonly causes: readonly Cause[];
  /** For this agent's next report. */
  readonly proposal: ShutOut | null;
  /** The proposal, once all nodes that have to act propose it. */
  readonly shutOut: ShutOut | null;
  /** Why nothing is proposed although something fails. */
  readonly whyNot: string | null;
  /** Until the shut-out ends, if nothing fails meanwhile. */
  readonly endsInMs: number;
  /** Krill must not run on these nodes. At least one other node can run it. */
  readonly unfit: readonly Ip[];
  readonly memory: ShutOutMemory;
}

const firstWaitMs = 20_000;
const longestWaitMs = 30 * minuteMs;
const forgetsAfterMs = hourMs;

/** A wrong shut-out costs the spare brick, so an upgrade does not switch this on. */
export const shutsOutDegraded = ({
  storage,
  defaultsVersion = 1,
}: Pick<ClusterSettings, 'storage' | 'defaultsVersion'>): boolean =>
  storage.shutOutDegraded ?? defaultsVersion >= 4;

export const switchedOff = 'storage.shutOutDegraded is off';

/**
 * Decides what is shut out: one node, one brick or one link at most. Every agent calls it each
 * second. Any two sets of voters share a node, so two different shut-outs cannot both be agreed.
 */
export function decideShutOut(
  picture: HealthPicture,
  before: ShutOutMemory,
  nowMs: number,
): Decision {
  const causes = findCauses(picture);
  const wanted = smallestCover(causes);
  const kept = keepHeld(picture, causes, wanted, before, nowMs);
  const whyNot = kept !== null || causes.length === 0 ? null : whyNotNow(wanted, picture);
  const proposal = kept?.shutOut ?? (whyNot === null ? wanted : null);
  const isAgreed = (shutOut: ShutOut): boolean =>
    votersOf(shutOut, picture).every((ip) =>
      isSameShutOut(picture.reports.get(ip)?.proposal ?? null, shutOut),
    );
  const shutOut = proposal !== null && isAgreed(proposal) ? proposal : null;
  const held = kept ?? (shutOut && { shutOut, failedAtMs: nowMs });
  const ended = held === null ? before.held?.shutOut : undefined;
  const last =
    ended === undefined
      ? before.last
      : { nodes: ended.nodes, times: relapses(ended, before, nowMs) + 1, atMs: nowMs };
  return {
    causes,
    proposal,
    shutOut,
    whyNot,
    endsInMs: held === null ? 0 : held.failedAtMs + waitMs(held.shutOut, before, nowMs) - nowMs,
    unfit: picture.isOn ? unfitForKrill(picture, causes, shutOut) : [],
    memory: { held, last },
  };
}

function whyNotNow(wanted: ShutOut | null, picture: HealthPicture): string | null {
  if (wanted === null) return 'more than one node is affected';
  return whyNotBegin(wanted, picture) ?? (picture.isOn ? null : switchedOff);
}

/** The least that removes all causes; null if no single node or link does. */
function smallestCover(causes: readonly Cause[]): ShutOut | null {
  const [first] = causes;
  if (first === undefined) return null;
  if (causes.length === 1 && first.kind !== 'disk') return { kind: first.kind, nodes: first.nodes };
  const node = first.nodes.find((ip) => causes.every(({ nodes }) => nodes.includes(ip)));
  return node === undefined ? null : { kind: 'node', nodes: [node] };
}

const covers = ({ kind, nodes }: ShutOut, cause: Cause): boolean =>
  (kind === 'node' || kind === cause.kind) && nodes.every((ip) => cause.nodes.includes(ip));

function keepHeld(
  picture: HealthPicture,
  causes: readonly Cause[],
  wanted: ShutOut | null,
  before: ShutOutMemory,
  nowMs: number,
): ShutOutMemory['held'] {
  if (before.held === null || !picture.isOn) return null;
  const { shutOut } = before.held;
  if (!causes.every((cause) => covers(shutOut, cause))) return null;
  if (whyNotKeep(shutOut, picture) !== null) return null;
  // A stalled disk may stop the agent, too. One that refuses has restarted, or has a new server.
  const isSilent = shutOut.nodes.some(
    (ip) => !picture.reports.has(ip) && !picture.refusing.includes(ip),
  );
  if (isSilent || isSameShutOut(wanted, shutOut)) return { shutOut, failedAtMs: nowMs };
  return nowMs - before.held.failedAtMs < waitMs(shutOut, before, nowMs) ? before.held : null;
}

const relapses = ({ nodes }: ShutOut, { last }: ShutOutMemory, nowMs: number): number =>
  nowMs - last.atMs < forgetsAfterMs && nodes.some((ip) => last.nodes.includes(ip))
    ? last.times
    : 0;

/** How long it has to be healthy before it comes back. */
const waitMs = (shutOut: ShutOut, memory: ShutOutMemory, nowMs: number): number =>
  Math.min(longestWaitMs, firstWaitMs * 2 ** relapses(shutOut, memory, nowMs));

/** All nodes pass calls on to Krill, so it belongs on a node that reaches all others. */
function unfitForKrill(
  picture: HealthPicture,
  causes: readonly Cause[],
  shutOut: ShutOut | null,
): readonly Ip[] {
  const { nodes, drained } = picture;
  const unfit = new Set([
    ...(shutOut === null || shutOut.kind === 'brick' ? [] : shutOut.nodes),
    // The other ends of the links of a node that is shut out are healthy.
    ...causes.flatMap((cause) =>
      cause.kind === 'link' && shutOut?.kind !== 'node' ? cause.nodes : [],
    ),
  ]);
  const isFit = (ip: Ip): boolean =>
    !unfit.has(ip) &&
    isCalm(ip, picture, shutOut?.kind === 'node' ? shutOut.nodes : []) &&
    !drained.includes(ip) &&
    !causes.some((cause) => cause.kind === 'disk' && cause.nodes.includes(ip));
  // An agreed shut-out has checked the others, and must not waver with each late answer.
  const hasPlace = unfit.size > 0 && (shutOut !== null || nodes.some(isFit));
  return hasPlace ? nodes.filter((ip) => unfit.has(ip)) : [];
}
