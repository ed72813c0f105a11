import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hashFile } from './hash-file.ts';
import { withWorkDirectory } from './work-directory.ts';

test.each([0, 1024 * 1024, 1024 * 1024 + 1])('%d bytes have the hash of sha256sum', (bytes) =>
  withWorkDirectory(tmpdir(), async (work) => {
    const file = join(work, 'file');
    await writeFile(file, randomBytes(bytes));
    expect(`${await hashFile(file)}  ${file}\n`).toBe(String(execFileSync('sha256sum', [file])));
  }),
);
