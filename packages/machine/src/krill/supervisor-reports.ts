import { join } from 'node:path';
import {
  caNeeds,
  hourMs,
  type KrillRefusal,
  mebibyte,
  parseKrillRefusal,
  parseSupervisorActions,
  parseSupervisorReport,
  paths,
  type SupervisorAction,
  type SupervisorReport,
  supervisorReports,
} from '@krillmanager/core';
import { readReport } from '@krillmanager/host';

/** The supervisor repeats these reports every second, and the volume may delay it. */
const everySecond = { freshMs: 15_000, largestBytes: 4096 };
/** The supervisor repeats its report every 20 s, and may wait for Krill's answers meanwhile. */
const everyCheck = { freshMs: 90_000, largestBytes: 16 * 1024 };
/** An event stays in `status` until the operator who was paged has looked. */
const oneTimeEvent = { freshMs: hourMs, largestBytes: 4096 };

const limits = {
  refusal: everySecond,
  start: everySecond,
  silence: everySecond,
  troubles: everyCheck,
  ca: everyCheck,
  replaced: oneTimeEvent,
};

/** A report of Krill's supervisor; null if there is none, or if it is old. */
async function readFresh(name: keyof typeof limits, nowMs: number, directory: string) {
  const { freshMs, largestBytes } = limits[name];
  const report = await readReport(join(directory, supervisorReports[name]), largestBytes);
  // It may be newer than `nowMs`, or the clock was set back since.
  return Math.abs(nowMs - Number(report['atMs'])) < freshMs ? report : null;
}

async function readParsed(...query: Parameters<typeof readFresh>): Promise<SupervisorReport> {
  const report = await readFresh(...query);
  return (report && parseSupervisorReport(report)) ?? {};
}

/** Why the supervisor on this node does not start Krill; null if nothing prevents it. */
export async function readKrillRefusal(
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<KrillRefusal | null> {
  const report = await readFresh('refusal', nowMs, directory);
  return report && parseKrillRefusal(report);
}

/** The progress of a Krill that starts on this node; undefined if none does. */
export const readKrillStart = async (
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<string | undefined> => (await readParsed('start', nowMs, directory)).done;

/** The supervisor's reports on a Krill that runs, is silent, or exits repeatedly. */
export async function readKrillTroubles(nowMs: number, directory: string = paths.supervisor) {
  const names = ['troubles', 'silence', 'replaced'] as const;
  const reports = await Promise.all(names.map((name) => readParsed(name, nowMs, directory)));
  const damage = reports[0]?.damage;
  return {
    faults: reports.flatMap(({ faults = [] }) => faults),
    notes: reports.flatMap(({ notes = [] }) => notes),
    ...(damage !== undefined && { damage }),
  };
}

/** Without a fresh report, the problems of a running Krill are unknown. */
export const hasFreshTroubles = async (
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<boolean> => (await readFresh('troubles', nowMs, directory)) !== null;

/** The supervisor's report on Krill's CA, or the number of publishers if Krill is only a publication server. */
export async function readCaReport(nowMs: number, directory: string = paths.supervisor) {
  const report = await readParsed('ca', nowMs, directory);
  const { handle, lacks, publishers, faults = [], notes = [] } = report;
  const need = caNeeds.find((each) => each === lacks) ?? null;
  return {
    ...(handle !== undefined && { ca: { handle, lacks: need } }),
    ...(publishers !== undefined && { publishers }),
    faults,
    notes,
  };
}

/** Krill's container is untrusted. It may report only these actions, so it cannot use up the rate limits of others. */
const supervisorCodes =
  /^(krill-(fence|kill|exit|freeze|repair)|object-remove|session-reset|reissue|republish|child-repair|task-postpone)$/;

export async function readSupervisorActions(
  directory: string = paths.supervisor,
): Promise<readonly SupervisorAction[]> {
  const report = await readReport(join(directory, supervisorReports.actions), mebibyte / 4);
  return (parseSupervisorActions(report)?.actions ?? []).filter(({ code }) =>
    supervisorCodes.test(code),
  );
}
