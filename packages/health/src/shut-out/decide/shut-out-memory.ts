// The history of shut-outs (firewall blocks of a degraded part): `held` is in force, and a readmission has ended one.
import {
  hourMs,
  type Ip,
  minuteMs,
  type Readmission,
  type ShutOut,
  type ShutOutHistory,
} from '@krillmanager/core';

const firstBackoffMs = 20_000;
const longestBackoffMs = 30 * minuteMs;

const withReadmissions = (readmissions: readonly Readmission[]) => ({
  readmissions,
  last: readmissions.at(-1) ?? { nodes: [], times: 0, atMs: 0 },
});

export const noShutOuts: ShutOutHistory = { held: null, causes: [], ...withReadmissions([]) };

/** Shifts all times, to convert a history to another node's monotonic clock. */
export const shiftHistory = (history: ShutOutHistory, ms: number): ShutOutHistory => ({
  ...history,
  held: history.held && { ...history.held, failedAtMs: history.held.failedAtMs + ms },
  ...withReadmissions(history.readmissions.map((each) => ({ ...each, atMs: each.atMs + ms }))),
});

/** The history without this node. */
export const forgetNode = (history: ShutOutHistory, ip: Ip): ShutOutHistory => ({
  held: history.held?.shutOut.nodes.includes(ip) ? null : history.held,
  causes: history.causes.filter(({ nodes }) => !nodes.includes(ip)),
  ...withReadmissions(history.readmissions.filter(({ nodes }) => !nodes.includes(ip))),
});

const recentReadmissions = (history: ShutOutHistory, nowMs: number): readonly Readmission[] =>
  history.readmissions.filter(({ atMs }) => nowMs - atMs < hourMs);

const lastReadmission = ({ nodes }: ShutOut, history: ShutOutHistory, nowMs: number) =>
  recentReadmissions(history, nowMs).find((each) => each.nodes.join() === nodes.join());

/** How long a node, brick or link has to be healthy before it is readmitted. Each repeated shut-out doubles that. */
export const backoffMs = (shutOut: ShutOut, history: ShutOutHistory, nowMs: number): number =>
  Math.min(
    longestBackoffMs,
    firstBackoffMs * 2 ** (lastReadmission(shutOut, history, nowMs)?.times ?? 0),
  );

export function countReadmission(shutOut: ShutOut, history: ShutOutHistory, nowMs: number) {
  const previous = lastReadmission(shutOut, history, nowMs);
  return withReadmissions([
    ...recentReadmissions(history, nowMs).filter((each) => each !== previous),
    { nodes: shutOut.nodes, times: (previous?.times ?? 0) + 1, atMs: nowMs },
  ]);
}
