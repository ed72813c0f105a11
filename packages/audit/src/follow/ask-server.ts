import { printable } from '@krillmanager/core';

export const rsyncSeconds = 10;
export const rsyncOptions = [
  '--quiet',
  `--contimeout=${rsyncSeconds}`,
  `--timeout=${rsyncSeconds}`,
  '--max-size=20m',
];

/** Text from a server, for a terminal. */
export const sanitiseText = (text: string): string => printable(text).slice(0, 300);
