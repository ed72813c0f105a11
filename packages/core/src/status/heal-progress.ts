import { count } from '../base/count.ts';
import { durationText, minuteMs } from '../base/units.ts';
import { healingNote } from './copy-state.ts';

/** The speed of a GlusterFS heal is measured over this window. */
const windowMs = 5 * minuteMs;
/** No estimate is given before this many files are healed, because Krill's own writes change the count by a few. */
const minHealed = 20;

/** @returns a function that takes the number of files left to heal, and describes it with the estimated time */
export function healProgress(monotonicMs: () => number): (files: number) => string {
  let samples: readonly { readonly files: number; readonly atMs: number }[] = [];
  return (files) => {
    // GlusterFS has not counted them yet.
    if (files === 0) return healingNote;
    const atMs = monotonicMs();
    samples = [...samples.filter((each) => atMs - each.atMs <= windowMs), { files, atMs }];
    // The count rises while the heal finds more files, so the pace is taken from the peak.
    const peak = samples.reduce((highest, each) => (each.files >= highest.files ? each : highest));
    const healedFiles = peak.files - files;
    const timeLeft =
      healedFiles < minHealed
        ? ''
        : `, about ${durationText((files * (atMs - peak.atMs)) / healedFiles)}`;
    return `${healingNote}: ${count(files, 'known file')} to go${timeLeft}`;
  };
}
