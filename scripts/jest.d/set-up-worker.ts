// jest-light-runner runs many test files in one process, with Node's own loader. This adds what
// it lacks: the module @jest/globals, timeouts, and a fresh start for each file.
import { flushCompileCache, registerHooks } from 'node:module';
import { rootCertificates, setDefaultCACertificates } from 'node:tls';
import { takeCoverage } from 'node:v8';
import { addEventHandler } from 'jest-circus';

/**
 * It only finds what hangs: a test of a deadline asserts its own. Beside a cluster that starts, a
 * test that needs 25 s of CPU time can take more than three minutes.
 */
const usualTimeoutMs = 600_000;
const environment = { ...process.env };
// If the fast tier's rule overlooks a program, the test fails on each machine.
if (environment['KRILLMANAGER_FAST'] === '1') environment['PATH'] = '/nonexistent';
// Tests may replace them.
const { setTimeout, clearTimeout } = globalThis;
let fileTimeoutMs = usualTimeoutMs;
let files = 0;
let isCacheWritten = false;

Object.assign(Reflect.get(globalThis, 'jest'), {
  setTimeout: (ms: number) => {
    fileTimeoutMs = ms;
  },
});

// No test reaches a public server, but each new HTTPS source would parse all public CAs.
setDefaultCACertificates(rootCertificates.slice(0, 1));

const names = 'afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test';

registerHooks({
  resolve: (specifier, context, next) => {
    if (specifier === '@jest/globals') {
      return {
        url: `data:text/javascript,export const { ${names} } = globalThis;`,
        shortCircuit: true,
      };
    }
    if (/\.test\.ts\?/.test(specifier)) beginFile();
    const found = next(specifier, context);
    // Helpers there may add hooks to the file that imports them, so each file gets its own.
    return /\/src\/(.*\/)?testing\//.test(found.url)
      ? { ...found, url: `${found.url}?${files}` }
      : found;
  },
});

function beginFile(): void {
  isCacheWritten = false;
  files += 1;
  fileTimeoutMs = usualTimeoutMs;
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment);
  // A worker may be killed before it has written its counts.
  if (environment['NODE_V8_COVERAGE']) Reflect.get(globalThis, 'afterAll')(takeCoverage);
}

// Node writes its compile cache at the exit, but workers are killed, and so are many processes that
// tests start. A file has loaded its modules when it adds its first test.
addEventHandler(({ name }) => {
  if (name !== 'add_test' || isCacheWritten) return;
  flushCompileCache();
  isCacheWritten = true;
});

addEventHandler((event, { currentDescribeBlock: block }) => {
  if (event.name !== 'add_test' && event.name !== 'add_hook') return;
  const added = (event.name === 'add_test' ? block.children : block.hooks).at(-1);
  Object.assign(added ?? {}, {
    fn: () => within(event.timeout ?? fileTimeoutMs, event.fn as () => unknown),
  });
});

async function within(ms: number, work: () => unknown): Promise<void> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new Error(`the test has not ended within ${ms} ms`)), ms);
  try {
    await Promise.race([work(), late]);
  } finally {
    clearTimeout(timer);
  }
}
