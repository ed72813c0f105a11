const all = [process.env.KRILLMANAGER_FULL, process.env.KRILLMANAGER_ALL].includes('1');
const lab = process.env.KRILLMANAGER_LAB === '1';

// Many tests start a Node that would otherwise strip the types of the same files again.
process.env.NODE_COMPILE_CACHE ??= `${import.meta.dirname}/node_modules/.cache/node`;

/** @type {import('jest').Config} */
export default {
  testEnvironment: './jest.environment.config.js',
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '\\.ts$': [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'es2024' }, module: { type: 'es6' } },
    ],
  },
  // Many tests wait for processes rather than for a processor; and a process with all suites' memory forks slowly.
  maxWorkers: '100%',
  workerIdleMemoryLimit: '400MB',
  // Long enough for a busy machine. It only finds what hangs: a test of a deadline asserts its own.
  testTimeout: 120_000,
  roots: ['<rootDir>/packages', '<rootDir>/scripts'],
  // Lab suites need root and real hosts; scripts/test runs each by itself.
  testMatch: lab ? ['**/*.lab.test.ts'] : ['**/*.test.ts'],
  testPathIgnorePatterns: [
    '/node_modules/',
    ...(lab ? [] : ['\\.lab\\.test\\.ts$']),
    ...(all ? [] : ['\\.full\\.lab\\.test\\.ts$']),
  ],
};
