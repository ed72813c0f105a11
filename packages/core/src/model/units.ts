export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

export const mebibyte = 1024 * 1024;

/** e.g. "1,204 kB". */
export const kilobytes = (bytes: number): string =>
  `${Math.ceil(bytes / 1000).toLocaleString('en')} kB`;
