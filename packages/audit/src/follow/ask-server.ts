/** Shared by the probes that fetch from a repository server as a client does. */

import { printable } from '@krillmanager/core';

export const rsyncSeconds = 10;
export const rsyncOptions = [
  '--quiet',
  `--contimeout=${rsyncSeconds}`,
  `--timeout=${rsyncSeconds}`,
  '--max-size=20m',
];

/** Makes untrusted text from a server safe and short enough for a terminal. */
export const sanitiseText = (text: string): string => printable(text).slice(0, 300);
