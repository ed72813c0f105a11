import type { Strain } from '@krillmanager/core';
import { failingStrain } from '../thresholds.ts';

/** Probes are counted in the agent's own ticks. So a paused or starved agent blames nothing else. */
export const tickMs = 1000;

/** After a pause of the agent, one tick comes before an answer that has long arrived. */
const overdueTicks = 2;

export const strainAfter = (strain: Strain, isBad: boolean): Strain =>
  isBad ? Math.min(failingStrain + 1, strain + 1) : Math.max(0, strain - 0.25);

/** @param unanswered ticks since the probe was sent; 0 if it is answered */
export const nextStrain = (strain: Strain, unanswered: number): Strain =>
  strainAfter(strain, unanswered >= overdueTicks);

/**
 * Runs a probe at each tick, but never two at once: one that hangs keeps a thread.
 * @param probe calls `sent` once it waits only for what it measures, and no longer for this process
 */
export function strainGauge(probe: (sent: () => void) => Promise<unknown>) {
  let openProbe: { isSent: boolean; unanswered: number } | null = null;
  let strain = 0;
  return {
    strain: (): Strain => strain,
    waitsMs: (): number => (openProbe?.unanswered ?? 0) * tickMs,
    tick: (): void => {
      if (openProbe?.isSent) openProbe.unanswered += 1;
      strain = nextStrain(strain, openProbe?.unanswered ?? 0);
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
