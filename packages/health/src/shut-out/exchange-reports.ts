/** Which health reports of the other nodes count, and how a node relays them around a failing link. */
import type { HealthReport, Ip } from '@krillmanager/core';
import type { PeerTable } from '../peer-table.ts';
import type { HealthAnswer, HealthQuestion } from './health-frames.ts';

/** A relayed report may already be three ticks old when it arrives. */
const reportValidMs = 8000;
/** The last report of a voter counts for this long while its agent restarts. */
const restartMs = 30_000;
/** A third node's report proves for this long that a node is up. */
const relayedValidMs = 4000;

export function noteReports({ healthReports }: PeerTable, { askedAt, reports }: HealthAnswer) {
  for (const { ip, ageMs, report } of reports) healthReports.note(ip, report, askedAt - ageMs);
}

export const recentReports = (table: PeerTable, nowMs: number, maxAgeMs = reportValidMs) =>
  table.healthReports.authenticated(({ atMs }) => nowMs - atMs <= maxAgeMs);

export const isHeardByOthers = (table: PeerTable, ip: Ip, nowMs: number): boolean =>
  [...recentReports(table, nowMs, relayedValidMs)].some(
    ([by, { unheard }]) => by !== ip && !unheard.includes(ip),
  );

/** The recent reports, and the last one of each voter whose agent restarts. */
export function reportsForVote(
  table: PeerTable,
  nowMs: number,
  isRestartingVoter: (ip: Ip, report: HealthReport) => boolean,
) {
  const lastReports = [...recentReports(table, nowMs, restartMs)];
  const keptReports = lastReports.filter(([ip, report]) => isRestartingVoter(ip, report));
  return [...keptReports, ...recentReports(table, nowMs)];
}

export const reportsToRelay = (table: PeerTable, { lacks }: HealthQuestion, nowMs: number) =>
  [...recentReports(table, nowMs).keys()].flatMap((ip) => {
    const answer = lacks.includes(ip) && table.healthReports.of(ip);
    return answer ? [{ ip, report: answer.value, ageMs: nowMs - answer.atMs }] : [];
  });
