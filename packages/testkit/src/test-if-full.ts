import { test } from '@jest/globals';
import { isFull } from './counts.ts';

/** Runs only with `scripts/test --full`. Other runs name it as skipped. */
export const testIfFull: typeof test.skip = isFull ? test : test.skip;
