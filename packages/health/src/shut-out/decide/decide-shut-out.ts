import {
  type Cause,
  type HealthPicture,
  type Ip,
  isSameShutOut,
  type ShutOut,
  type ShutOutHistory,
} from '@krillmanager/core';
import { countsForQuorum, isCalm, votersOf, whyNotBegin, whyNotKeep } from './check-shut-out.ts';
import { findCauses } from './find-causes.ts';
import { backoffMs, countReadmission } from './shut-out-memory.ts';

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
  readonly memory: ShutOutHistory;
}

export const switchedOff = 'storage.shutOutDegraded is off';

/**
 * Decides what is shut out: one node, one brick or one link at most. Every agent calls it each
 * second. Any two sets of voters share a node, so two different shut-outs cannot both be agreed.
 */
export function decideShutOut(
  picture: HealthPicture,
  before: ShutOutHistory,
  nowMs: number,
): Decision {
  const causes = findCauses(picture, before.causes);
  const urgentCauses = smallestCover(causes) === null ? withoutIdleNodes(causes, picture) : causes;
  const candidate = smallestCover(urgentCauses);
  const extension = extendShutOut(picture, urgentCauses, before, nowMs);
  // A pause prevents only a new shut-out.
  const isOngoing = causes.length > 0 && (before.held !== null || before.isInterrupted === true);
  const isPaused = picture.isPaused && !isOngoing;
  const whyNot =
    extension !== null || causes.length === 0
      ? null
      : whyNotNow(candidate, { ...picture, isPaused }, urgentCauses);
  const proposal = extension?.shutOut ?? (whyNot === null ? candidate : null);
  const isAgreed = (shutOut: ShutOut): boolean =>
    votersOf(shutOut, picture).every((ip) =>
      isSameShutOut(picture.reports.get(ip)?.proposal ?? null, shutOut),
    );
  const shutOut = proposal !== null && isAgreed(proposal) ? proposal : null;
  const held = extension ?? (shutOut && { shutOut, failedAtMs: nowMs });
  const readmission =
    held === null && before.held && countReadmission(before.held.shutOut, before, nowMs);
  return {
    causes,
    proposal,
    shutOut,
    whyNot,
    endsInMs: held === null ? 0 : held.failedAtMs + backoffMs(held.shutOut, before, nowMs) - nowMs,
    unfit: picture.isOn ? unfitForKrill(picture, causes, shutOut) : [],
    memory: { ...before, ...readmission, held, causes, isInterrupted: isOngoing && held === null },
  };
}

function whyNotNow(
  candidate: ShutOut | null,
  picture: HealthPicture,
  causes: readonly Cause[],
): string | null {
  if (candidate === null) return 'more than one node is affected';
  const pause = picture.isPauseAssumed ? 'an agent has just started' : 'the cluster is paused';
  const whilePaused = picture.isPaused ? pause : null;
  return whyNotBegin(candidate, picture, causes) ?? (picture.isOn ? whilePaused : switchedOff);
}

/** A node that neither counts for a quorum nor runs Krill must not keep another degraded one in. */
function withoutIdleNodes(causes: readonly Cause[], picture: HealthPicture): readonly Cause[] {
  const isIdle = (ip: Ip): boolean =>
    !countsForQuorum(ip, picture) && (picture.drained.includes(ip) || !picture.reports.has(ip));
  const otherCauses = causes.filter(({ nodes }) => !nodes.every(isIdle));
  return otherCauses.length > 0 ? otherCauses : causes;
}

/** The least that removes all causes; null if no single node or link does. */
function smallestCover(causes: readonly Cause[]): ShutOut | null {
  const [first] = causes;
  if (first === undefined) return null;
  // For a brick alone, its own agent has to set the rules, too.
  if (causes.length === 1 && (first.kind === 'link' || first.kind === 'brick') && !first.isSilent)
    return { kind: first.kind, nodes: first.nodes };
  const node = first.nodes.find((ip) => causes.every(({ nodes }) => nodes.includes(ip)));
  return node === undefined ? null : { kind: 'node', nodes: [node] };
}

const covers = ({ kind, nodes }: ShutOut, cause: Cause): boolean =>
  (kind === 'node' || kind === cause.kind) && nodes.every((ip) => cause.nodes.includes(ip));

/** The present shut-out, if it goes on. */
function extendShutOut(
  picture: HealthPicture,
  causes: readonly Cause[],
  before: ShutOutHistory,
  nowMs: number,
): ShutOutHistory['held'] {
  if (before.held === null || !picture.isOn) return null;
  const { shutOut } = before.held;
  if (!causes.every((cause) => covers(shutOut, cause))) return null;
  if (whyNotKeep(shutOut, picture) !== null) return null;
  // Silence is no proof of health.
  const isSilent = shutOut.nodes.some((ip) => !picture.reports.has(ip));
  if (isSilent || isSameShutOut(smallestCover(causes), shutOut))
    return { shutOut, failedAtMs: nowMs };
  return nowMs - before.held.failedAtMs < backoffMs(shutOut, before, nowMs) ? before.held : null;
}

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
    isCalm(ip, picture, shutOut) &&
    !drained.includes(ip) &&
    !causes.some((cause) => cause.kind === 'disk' && cause.nodes.includes(ip));
  // An agreed shut-out has checked the others, and must not waver with each late answer.
  const hasPlace = unfit.size > 0 && (shutOut !== null || nodes.some(isFit));
  return hasPlace ? nodes.filter((ip) => unfit.has(ip)) : [];
}
