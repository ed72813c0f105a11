export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

export const mebibyte = 1024 * 1024;

/** e.g. "1,204 kB". */
export const kilobytes = (bytes: number): string =>
  `${Math.ceil(bytes / 1000).toLocaleString('en')} kB`;

/** e.g. "2026-11-21 20:10 UTC". */
export const timeText = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

const units = [
  ['day', dayMs],
  ['h', hourMs],
  ['min', minuteMs],
  ['s', 1000],
] as const;

/** The largest unit of which there are two or more, e.g. "47 h", "2 days". */
export function durationText(ms: number): string {
  const [unit, unitMs] = units.find(([, length]) => ms >= 2 * length) ?? ['s', 1000];
  return `${Math.max(Math.floor(ms / unitMs), 0)} ${unit}${unit === 'day' ? 's' : ''}`;
}

/** Whether an age is below the limit. A negative age is not fresh: the clock was set back, so the age is unknown. */
export const isFresh = (agoMs: number, maxAgeMs: number): boolean => agoMs >= 0 && agoMs < maxAgeMs;
