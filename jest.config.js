import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';

const all = [process.env.KRILLMANAGER_FULL, process.env.KRILLMANAGER_ALL].includes('1');
const lab = process.env.KRILLMANAGER_LAB === '1';
const fast = process.env.KRILLMANAGER_FAST === '1';

// Many tests start a Node that would otherwise strip the types of the same files again.
process.env.NODE_COMPILE_CACHE ??= `${import.meta.dirname}/node_modules/.cache/node`;

// The parent of each `temporaryDirectory()`. Its name is short, because a socket's path is.
const directory = mkdtempSync(`${tmpdir()}/km-`);
chmodSync(directory, 0o755);
process.env.KRILLMANAGER_TEST_DIR = directory;
process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

/** Jest's own runner loads all modules anew for each file, which takes longer than most files' tests. */
const unitTests = {
  runner: './scripts/jest.d/runner.js',
  setupFilesAfterEnv: ['./scripts/jest.d/set-up-worker.ts'],
  testMatch: ['**/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', '\\.lab\\.test\\.ts$'],
};

/** These need root or a real Krill. scripts/test runs each by itself. */
const labSuites = {
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '\\.ts$': [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' }, module: { type: 'es6' } },
    ],
  },
  testMatch: ['**/*.lab.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', ...(all ? [] : ['\\.full\\.lab\\.test\\.ts$'])],
  // It only finds what hangs: a test of a deadline asserts its own.
  testTimeout: 120_000,
};

/** @type {import('jest').Config} */
export default {
  ...(lab ? labSuites : unitTests),
  // Many tests wait for processes rather than for a processor.
  maxWorkers: '100%',
  ...(fast && {
    filter: '<rootDir>/scripts/jest.d/fast-tier.ts',
    maxWorkers: availableParallelism() + 2,
  }),
  roots: ['<rootDir>/packages', '<rootDir>/scripts'],
};
