// A shut-out blocks a degraded node, brick or link in the firewalls. A cause is one measured failure, and the picture
// is the cluster's layout with each node's health report. Each agent proposes the smallest shut-out that removes all
// causes. It takes effect when all voters propose it: the remaining nodes, and those of a shut-out brick or link.
// `held` in the history is the shut-out in force. It ends after a back-off time without a failure (readmission).
import {
  type Cause,
  type HealthPicture,
  type Ip,
  isSameShutOut,
  type ShutOut,
  type ShutOutHistory,
} from '@krillmanager/core';
import {
  countsForQuorum,
  isResponsive,
  votersOf,
  whyNotBegin,
  whyNotKeep,
} from './check-shut-out.ts';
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
  /** The time until the shut-out ends, if nothing fails meanwhile. */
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
  history: ShutOutHistory,
  nowMs: number,
): Decision {
  const causes = findCauses(picture, history.causes);
  const urgentCauses =
    smallestCover(causes) === null ? withoutIrrelevantNodes(causes, picture) : causes;
  const candidate = smallestCover(urgentCauses);
  const continued = extendShutOut(picture, urgentCauses, history, nowMs);
  // A pause prevents only a new shut-out.
  const isOngoing = causes.length > 0 && (history.held !== null || history.isInterrupted === true);
  const isPaused = picture.isPaused && !isOngoing;
  const whyNot =
    continued !== null || causes.length === 0
      ? null
      : whyNotNow(candidate, { ...picture, isPaused }, urgentCauses);
  const proposal = continued?.shutOut ?? (whyNot === null ? candidate : null);
  const isAgreed = (shutOut: ShutOut): boolean =>
    votersOf(shutOut, picture).every((ip) =>
      isSameShutOut(picture.reports.get(ip)?.proposal ?? null, shutOut),
    );
  const shutOut = proposal !== null && isAgreed(proposal) ? proposal : null;
  const held = continued ?? (shutOut && { shutOut, failedAtMs: nowMs });
  const readmission =
    held === null && history.held && countReadmission(history.held.shutOut, history, nowMs);
  return {
    causes,
    proposal,
    shutOut,
    whyNot,
    endsInMs: held === null ? 0 : held.failedAtMs + backoffMs(held.shutOut, history, nowMs) - nowMs,
    unfit: picture.isOn ? unfitForKrill(picture, causes, shutOut) : [],
    memory: { ...history, ...readmission, held, causes, isInterrupted: isOngoing && held === null },
  };
}

function whyNotNow(
  candidate: ShutOut | null,
  picture: HealthPicture,
  causes: readonly Cause[],
): string | null {
  if (candidate === null) return 'more than one node is affected';
  const pause = picture.isPauseAssumed ? 'an agent has just started' : 'the cluster is paused';
  const pauseReason = picture.isPaused ? pause : null;
  return whyNotBegin(candidate, picture, causes) ?? (picture.isOn ? pauseReason : switchedOff);
}

/** A node that neither counts for a quorum nor runs Krill must not prevent the shut-out of another degraded node. */
function withoutIrrelevantNodes(
  causes: readonly Cause[],
  picture: HealthPicture,
): readonly Cause[] {
  const isIrrelevant = (ip: Ip): boolean =>
    !countsForQuorum(ip, picture) && (picture.drained.includes(ip) || !picture.reports.has(ip));
  const otherCauses = causes.filter(({ nodes }) => !nodes.every(isIrrelevant));
  return otherCauses.length > 0 ? otherCauses : causes;
}

/** The smallest shut-out that removes all causes; null if no single node or link does. */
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

/** The current shut-out, if it continues. */
function extendShutOut(
  picture: HealthPicture,
  causes: readonly Cause[],
  history: ShutOutHistory,
  nowMs: number,
): ShutOutHistory['held'] {
  if (history.held === null || !picture.isOn) return null;
  const { shutOut } = history.held;
  if (!causes.every((cause) => covers(shutOut, cause))) return null;
  if (whyNotKeep(shutOut, picture) !== null) return null;
  // Silence is no proof of health.
  const isSilent = shutOut.nodes.some((ip) => !picture.reports.has(ip));
  if (isSilent || isSameShutOut(smallestCover(causes), shutOut))
    return { shutOut, failedAtMs: nowMs };
  return nowMs - history.held.failedAtMs < backoffMs(shutOut, history, nowMs) ? history.held : null;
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
    isResponsive(ip, picture, shutOut) &&
    !drained.includes(ip) &&
    !causes.some((cause) => cause.kind === 'disk' && cause.nodes.includes(ip));
  // An agreed shut-out has checked the others, and must not flap with each late answer.
  const hasFitNode = unfit.size > 0 && (shutOut !== null || nodes.some(isFit));
  return hasFitNode ? nodes.filter((ip) => unfit.has(ip)) : [];
}
