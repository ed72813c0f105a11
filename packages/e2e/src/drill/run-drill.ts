import { count, minuteMs } from '@krillmanager/core';
import { seeded } from '@krillmanager/testkit/random';
import { describeWaits } from './checks/check-progress.ts';
import type { Drill, Round } from './drill.ts';
import { comeback, departure, weightsBesideAbsence } from './faults/absence.ts';
import { type Choice, dealFaults, faultsFor, openingRounds } from './faults/deal-faults.ts';
import type { DrillFault } from './faults/faults.ts';
import type { Violation } from './history.ts';
import { isDecision } from './remedies.ts';

export interface DrillPlan extends Choice {
  readonly seed: number;
  /** One node is absent. */
  readonly absent?: boolean;
  /** Rounds go on after `minutes`, until Krill has accepted this many changes. A busy machine needs longer. */
  readonly minChanges?: number;
  /** Only this round runs. The first one is 1. */
  readonly round?: number | undefined;
  readonly log: (line: string) => void;
  /** No round begins after it, and the last checks follow. */
  readonly stop?: AbortSignal;
}

export type DrillResult = Awaited<ReturnType<typeof runDrill>>;

function* allRounds(plan: DrillPlan): Iterable<readonly DrillFault[]> {
  yield* openingRounds(plan);
  const weights = plan.absent ? weightsBesideAbsence : {};
  yield* dealFaults(faultsFor(plan), seeded(`faults ${plan.seed}`), weights);
}

export function* roundsOf(plan: DrillPlan) {
  let number = 0;
  for (const faults of allRounds(plan)) {
    number += 1;
    if (number >= (plan.round ?? 1)) yield { faults, number };
    if (number === plan.round) return;
  }
}

/** Runs rounds until the time is over, or until a rule is broken. */
export async function runDrill(drill: Drill, plan: DrillPlan) {
  const { seed, minutes, minChanges = 0, log, stop } = plan;
  const countOf = (outcome: string): number =>
    drill.history.entries.filter((each) => each.kind === 'write' && each.outcome === outcome)
      .length;
  const endMs = Date.now() + minutes * minuteMs;
  const rounds: Round[] = [];
  const play = async (faults: readonly DrillFault[], number = 0): Promise<void> => {
    const round = await drill.round(faults, number);
    rounds.push(round);
    const title = number === 0 ? faults[0]?.host : `round ${number}`;
    log(`${new Date().toISOString().slice(11, 19)} ${title}, ${describeRound(faults, round)}`);
  };
  const { absent } = drill;
  if (absent) await play([departure(absent)]);
  for (const { faults, number } of roundsOf(plan)) {
    const isDone = Date.now() > endMs && countOf('accepted') >= minChanges;
    if (isDone || stop?.aborted || drill.violations.length > 0) break;
    await play(faults, number);
  }
  if (absent && drill.violations.length === 0) {
    drill.absent = undefined;
    const isReplaced = drill.history.entries.some(({ kind }) => kind === 'brick-outdated');
    await play([comeback(absent, isReplaced)]);
  }
  if (drill.violations.length === 0) await drill.finish();
  const violations: readonly Violation[] = drill.violations;
  return {
    ok: violations.length === 0,
    seed,
    history: drill.history.file,
    faults: rounds.flatMap(({ faults }) => faults).length,
    requests: drill.requests,
    writes: {
      accepted: countOf('accepted'),
      refused: countOf('refused'),
      unanswered: countOf('unanswered'),
    },
    ...(absent && {
      absence: {
        host: absent,
        /** Rounds in which the product has left the repair to the operator. */
        decisions: rounds.filter(({ remedies }) => remedies.some(isDecision)).length,
        repairs: drill.history.entries.filter(({ kind }) => kind === 'survivor-repair').length,
      },
    }),
    rounds,
    violations,
  };
}

function describeRound(
  faults: readonly DrillFault[],
  { healthyAfterMs, remedies, waits }: Round,
): string {
  const names = faults.map(
    ({ name, isSequel }, at) => `${isSequel ? ', then ' : at > 0 ? ' + ' : ''}${name}`,
  );
  const remedyText = remedies.map((line) => `, by "${line}"`).join('');
  return `${names.join('')}: ${Math.round(healthyAfterMs / 1000)} s${remedyText}${waits ? `; ${describeWaits(waits)}` : ''}`;
}

export function describeDrill(result: DrillResult): string {
  const { ok, seed, history, faults, requests, writes, absence, violations } = result;
  const ofAbsence = absence
    ? `  Without ${absence.host}: ${count(absence.repairs, 'automatic repair')}, and ${count(absence.decisions, 'round')} with the command of "survivors-differ"\n`
    : '';
  const counts = `${faults} faults, ${requests} requests at nodes that were up, ${writes.accepted} accepted changes`;
  if (ok) return `✓ ${counts} (seed ${seed})\n${ofAbsence}`;
  const shown = violations
    .slice(0, 10)
    .map(({ atMs, what }) => `✗ ${new Date(atMs).toISOString()} ${what}\n`);
  return `${shown.join('')}  ${counts}\n${ofAbsence}  --seed ${seed} gives the same faults. The history is in ${history}\n`;
}
