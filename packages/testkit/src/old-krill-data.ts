import { join } from 'node:path';

/**
 * The archive of a plain Krill 0.9.6 or 0.13.1. Each had a CA with three ROAs, the address
 * https://localhost:3700/, and its own repository.
 * That of 0.16.2 is a test bed with the lab's names, and its krill.conf. Its CA "example" has two ROAs, an ASPA, and the
 * child "customer" with one ROA.
 */
export const oldKrillData = (version: string): string =>
  join(import.meta.dirname, `fixtures/krill-${version}.tar.xz`);
