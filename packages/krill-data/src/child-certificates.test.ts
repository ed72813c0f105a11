import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { mebibyte } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { ChildCertificates } from './child-certificates.ts';

// The suite "suspended-child" reads the files of a real Krill.

test.each([
  [2, 'is not as Krill 0.16 writes it'],
  [65 * mebibyte, 'larger than 64 MiB'],
])('a snapshot of %i bytes that cannot be used is an error, at each look', async (bytes, why) => {
  const data = temporaryDirectory();
  mkdirSync(`${data}/cas/a`, { recursive: true });
  writeFileSync(`${data}/cas/a/snapshot.json`, '{}');
  truncateSync(`${data}/cas/a/snapshot.json`, bytes);
  const certificates = new ChildCertificates(data, 'a');
  for (const _ of ['first', 'next']) await expect(certificates.findStale()).rejects.toThrow(why);
});
