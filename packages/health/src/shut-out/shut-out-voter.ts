/**
 * One agent's part in the vote on a shut-out: it reports, reads the other reports, and decides. A shut-out blocks a
 * degraded node, brick or link in the firewalls. The history (`memory`) has the one in force (`held`) and earlier ones.
 *
 * Invariant: the restart of an agent ends no shut-out. The new agent takes over the history of another
 * one, and reports nothing until it has. Meanwhile the others count its last report.
 */

import type { Fault, HealthPicture, HealthReport, Ip, ShutOutHistory } from '@krillmanager/core';
import { type Decision, decideShutOut } from './decide/decide-shut-out.ts';
import { degradedFaults } from './decide/degraded-faults.ts';
import { forgetNode, noShutOuts, shiftHistory } from './decide/shut-out-memory.ts';
import { recentReports, reportsForVote, reportsToRelay } from './exchange-reports.ts';
import { lineOf, questionSchema, readLines } from './health-frames.ts';
import { type LinkPorts, measureLinks } from './measure/measure-links.ts';
import type { Connect } from './measure/peer-link.ts';

/** The ticks before the first vote: enough to measure this node's brick, and to connect to the other agents. */
const startTicks = 6;

interface VoterOptions extends LinkPorts {
  readonly self: Ip;
  readonly measured: () => Pick<HealthReport, 'disks' | 'brick' | 'isManager' | 'hasKrill'>;
  readonly cluster: () => Omit<HealthPicture, 'reports'>;
}

const nodesIn = ({ held, causes, last }: ShutOutHistory): readonly Ip[] =>
  held?.shutOut.nodes ?? causes[0]?.nodes ?? last.nodes;

export function shutOutVoter(options: VoterOptions, connect: Connect) {
  const { self, peerTable, hasHeartbeats, measured, cluster, monotonicMs } = options;
  const links = measureLinks(options, connect);
  const peerReports = () => [...recentReports(peerTable, monotonicMs())];
  let decision: Decision | null = null;
  let memory = noShutOuts;
  let ticks = 0;

  const ownReport = (): HealthReport => ({
    ...measured(),
    links: links.degradedLinks(),
    unheard: cluster().nodes.filter((ip) => ip !== self && !hasHeartbeats(ip)),
    proposal: decision?.proposal ?? null,
    suspicions: links.suspicions(),
    // Its times are sent relative to now, because each node has its own monotonic clock.
    ...(nodesIn(memory).length > 0 && { memory: shiftHistory(memory, -monotonicMs()) }),
    drained: cluster().drained,
  });
  /** Null while this agent starts. */
  const sharedReport = (): HealthReport | null => decision && ownReport();

  const historyOfPeer = (): ShutOutHistory => {
    const offers = peerReports().flatMap(([ip, report]) =>
      report.memory ? [{ ip, memory: report.memory }] : [],
    );
    // The degraded node's own history is the last choice: it may have missed the vote.
    const offer = offers.find((each) => !nodesIn(each.memory).includes(each.ip)) ?? offers[0];
    return offer === undefined ? noShutOuts : shiftHistory(offer.memory, monotonicMs());
  };

  return {
    links,
    ownReport,
    /** Returns the reader for a connection of another agent. */
    answer: (socket: { readonly write: (line: string) => unknown }) =>
      readLines(questionSchema, (question) => {
        const report = sharedReport();
        const relayed = reportsToRelay(peerTable, question, monotonicMs());
        const reports = [...(report ? [{ ip: self, report, ageMs: 0 }] : []), ...relayed];
        socket.write(lineOf({ askedAt: question.askedAt, reports }));
      }),
    /** Null while this agent starts. */
    decision: (): Decision | null => decision,
    tick: (): void => {
      ticks += 1;
      links.tick(sharedReport()?.disks.at(-1)?.usualMs ?? 0);
      const formerHistory = decision === null ? historyOfPeer() : memory;
      const shutOut = formerHistory.held?.shutOut;
      const voters = cluster().nodes.filter(
        (ip) => shutOut && !(shutOut.kind === 'node' && shutOut.nodes.includes(ip)),
      );
      const otherReports = reportsForVote(
        peerTable,
        monotonicMs(),
        (ip, report) => voters.includes(ip) && links.isRestarting(ip, report),
      );
      const picture = { ...cluster(), reports: new Map([[self, ownReport()], ...otherReports]) };
      const nextDecision = decideShutOut(picture, formerHistory, monotonicMs());
      if (decision === null && nextDecision.memory.held === null && ticks < startTicks) return;
      [decision, memory] = [nextDecision, nextDecision.memory];
    },
    /** A drained node may be off for its repair. */
    faults: (): readonly Fault[] => {
      const isInRepair = (ip: Ip): boolean =>
        ip !== self && cluster().drained.includes(ip) && !hasHeartbeats(ip);
      return decision === null
        ? []
        : degradedFaults(decision).filter(({ about }) => !about?.every(isInRepair));
    },
    /** For `undrain`. What still fails is shut out again. */
    readmit: (ip: Ip): void => {
      links.resetScores(ip);
      memory = forgetNode(memory, ip);
    },
    /** Whether this node was drained while it is shut out. */
    isDrained: (): boolean =>
      peerReports().some(
        ([, { proposal, drained }]) => proposal?.nodes.includes(self) && drained?.includes(self),
      ),
  };
}
