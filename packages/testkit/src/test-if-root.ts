import { test } from '@jest/globals';

export const isRoot = process.getuid?.() === 0;

/** For tests that give files to other accounts, or run programs that demand root. */
export const testIfRoot: typeof test.skip = isRoot ? test : test.skip;
