// A degradation score rises by 1 for each second in which a probe is overdue, and falls by 0.25 for
// each good second. Reports call it `strain`.
import type { DegradationScore } from '@krillmanager/core';
import { failingScore } from '../thresholds.ts';

/** Probes are counted in the agent's own ticks. So a paused or starved agent blames nothing else. */
export const tickMs = 1000;

/** After a pause of the agent, one tick may run before an answer that has already arrived is read. */
const overdueTicks = 2;

export const scoreAfter = (score: DegradationScore, isBad: boolean): DegradationScore =>
  isBad ? Math.min(failingScore + 1, score + 1) : Math.max(0, score - 0.25);

/** @param unanswered ticks since the probe was sent; 0 if it is answered */
export const nextScore = (score: DegradationScore, unanswered: number): DegradationScore =>
  scoreAfter(score, unanswered >= overdueTicks);

/**
 * Runs a probe at each tick, but never two at once: a probe that hangs blocks a thread.
 * @param probe calls `sent` once it waits only for what it measures, and no longer for this process
 */
export function scoreGauge(probe: (sent: () => void) => Promise<unknown>) {
  let openProbe: { isSent: boolean; unanswered: number } | null = null;
  let score = 0;
  return {
    strain: (): DegradationScore => score,
    waitsMs: (): number => (openProbe?.unanswered ?? 0) * tickMs,
    tick: (): void => {
      if (openProbe?.isSent) openProbe.unanswered += 1;
      score = nextScore(score, openProbe?.unanswered ?? 0);
      if (openProbe !== null) return;
      const newProbe = { isSent: false, unanswered: 0 };
      openProbe = newProbe;
      const sent = (): void => {
        newProbe.isSent = true;
      };
      // An error is an answer, too. Other checks report a disk that is full or broken.
      const answered = (): void => {
        openProbe = null;
      };
      probe(sent).then(answered, answered);
    },
  };
}
