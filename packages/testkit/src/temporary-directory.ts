import { mkdtempSync } from 'node:fs';

/** A new, empty directory. It is removed when Jest exits. */
export function temporaryDirectory(): string {
  const parent = process.env['KRILLMANAGER_TEST_DIR'];
  if (!parent) throw new Error('temporaryDirectory() is for tests: only Jest removes it');
  return mkdtempSync(`${parent}/`);
}
