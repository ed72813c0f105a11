/**
 * One agent's part in the vote on a shut-out: it reports, reads the other reports, and decides.
 *
 * Invariant: the restart of an agent ends no shut-out. The new agent takes over the memory of another
 * one, and reports nothing until it has. Meanwhile the others count its last report.
 */
import {
  type Decision,
  decideShutOut,
  degradedFaults,
  type Fault,
  forgetNode,
  type HealthPicture,
  type HealthReport,
  type Ip,
  noShutOuts,
  type ShutOutMemory,
  shiftMemory,
} from '@krillmanager/core';
import { type ExchangeOptions, exchangeReports } from './exchange-reports.ts';

/** Enough to measure the own brick, and to connect to the other agents. */
const startTicks = 6;

interface VoterOptions extends ExchangeOptions {
  readonly measured: () => Pick<HealthReport, 'disks' | 'brick' | 'isManager' | 'hasKrill'>;
  readonly cluster: () => Omit<HealthPicture, 'reports'>;
}

const nodesIn = ({ held, causes, last }: ShutOutMemory): readonly Ip[] =>
  held?.shutOut.nodes ?? causes[0]?.nodes ?? last.nodes;

export function shutOutVoter(
  options: VoterOptions,
  connect?: Parameters<typeof exchangeReports>[1],
) {
  const { self, hears, measured, cluster, monotonicMs } = options;
  const exchange = exchangeReports(options, connect);
  let decision: Decision | null = null;
  let memory = noShutOuts;
  let ticks = 0;

  const ownReport = (): HealthReport => ({
    ...measured(),
    links: exchange.links(),
    unheard: cluster().nodes.filter((ip) => ip !== self && !hears(ip)),
    proposal: decision?.proposal ?? null,
    suspicions: exchange.suspicions(),
    ...(nodesIn(memory).length > 0 && { memory: shiftMemory(memory, -monotonicMs()) }),
    drained: cluster().drained,
  });
  /** Null while this agent starts. */
  const sharedReport = (): HealthReport | null => decision && ownReport();

  const memoryOfPeer = (): ShutOutMemory => {
    const offers = [...exchange.reports()].flatMap(([ip, report]) =>
      report.memory ? [{ ip, memory: report.memory }] : [],
    );
    // The degraded node itself may have seen little of it.
    const offer = offers.find((each) => !nodesIn(each.memory).includes(each.ip)) ?? offers[0];
    return offer === undefined ? noShutOuts : shiftMemory(offer.memory, monotonicMs());
  };

  return {
    exchange,
    ownReport,
    /** Gives the reader for a connection of another agent. */
    answer: (socket: Parameters<typeof exchange.answer>[0]) =>
      exchange.answer(socket, sharedReport),
    /** Null while this agent starts. */
    decision: (): Decision | null => decision,
    tick: (): void => {
      ticks += 1;
      exchange.tick(sharedReport()?.disks.at(-1)?.usualMs ?? 0);
      const before = decision === null ? memoryOfPeer() : memory;
      const shutOut = before.held?.shutOut;
      const voters = cluster().nodes.filter(
        (ip) => shutOut && !(shutOut.kind === 'node' && shutOut.nodes.includes(ip)),
      );
      const reports = new Map([[self, ownReport()], ...exchange.reports(voters)]);
      const picture = { ...cluster(), reports };
      const next = decideShutOut(picture, before, monotonicMs());
      if (decision === null && next.memory.held === null && ticks < startTicks) return;
      [decision, memory] = [next, next.memory];
    },
    /** A drained node may be off for its repair. */
    faults: (): readonly Fault[] => {
      const isInRepair = (ip: Ip): boolean =>
        ip !== self && cluster().drained.includes(ip) && !hears(ip);
      return decision === null
        ? []
        : degradedFaults(decision).filter(({ about }) => !about?.every(isInRepair));
    },
    /** On an operator's word. What still fails is shut out again. */
    readmit: (ip: Ip): void => {
      exchange.forgive(ip);
      memory = forgetNode(memory, ip);
    },
    /** Whether this node was drained while it is shut out. */
    isDrained: (): boolean =>
      [...exchange.reports().values()].some(
        ({ proposal, drained }) => proposal?.nodes.includes(self) && drained?.includes(self),
      ),
  };
}
