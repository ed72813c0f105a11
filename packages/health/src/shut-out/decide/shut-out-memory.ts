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

const readmissionsIn = ({ last, readmissions = [last] }: ShutOutHistory) => readmissions;

export const noShutOuts: ShutOutHistory = { held: null, causes: [], ...withReadmissions([]) };

/** Moves a memory to another clock. */
export const shiftHistory = (memory: ShutOutHistory, ms: number): ShutOutHistory => ({
  ...memory,
  held: memory.held && { ...memory.held, failedAtMs: memory.held.failedAtMs + ms },
  ...withReadmissions(readmissionsIn(memory).map((each) => ({ ...each, atMs: each.atMs + ms }))),
});

/** Without all that concerns this node. */
export const forgetNode = (memory: ShutOutHistory, ip: Ip): ShutOutHistory => ({
  held: memory.held?.shutOut.nodes.includes(ip) ? null : memory.held,
  causes: memory.causes.filter(({ nodes }) => !nodes.includes(ip)),
  ...withReadmissions(readmissionsIn(memory).filter(({ nodes }) => !nodes.includes(ip))),
});

const recentReadmissions = (memory: ShutOutHistory, nowMs: number): readonly Readmission[] =>
  readmissionsIn(memory).filter(({ atMs }) => nowMs - atMs < hourMs);

const lastReadmission = ({ nodes }: ShutOut, memory: ShutOutHistory, nowMs: number) =>
  recentReadmissions(memory, nowMs).find((each) => each.nodes.join() === nodes.join());

/** How long a part has to be healthy before it is readmitted. Each of its relapses doubles that. */
export const backoffMs = (shutOut: ShutOut, memory: ShutOutHistory, nowMs: number): number =>
  Math.min(
    longestBackoffMs,
    firstBackoffMs * 2 ** (lastReadmission(shutOut, memory, nowMs)?.times ?? 0),
  );

export function countReadmission(shutOut: ShutOut, memory: ShutOutHistory, nowMs: number) {
  const previous = lastReadmission(shutOut, memory, nowMs);
  return withReadmissions([
    ...recentReadmissions(memory, nowMs).filter((each) => each !== previous),
    { nodes: shutOut.nodes, times: (previous?.times ?? 0) + 1, atMs: nowMs },
  ]);
}
