/** Seconds since this run began, or since an earlier reading. */
export const seconds = (since = 0): number => Math.round(performance.now() / 1000) - since;

export const print = (line: string): void =>
  console.log(`== ${String(seconds()).padStart(4)} s  ${line}`);
