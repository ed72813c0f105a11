import { execFileSync } from 'node:child_process';

/** For LD_PRELOAD of a real Krill, which otherwise spends most of a test on its RSA keys. */
export const quickKeys = (): string =>
  execFileSync(`${import.meta.dirname}/quick-keys`, { encoding: 'utf8' }).trim();
