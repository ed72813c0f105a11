import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/** No test replaces one of these. */
const builtins =
  'Array, Boolean, JSON, Map, Math, Number, Object, Promise, Reflect, Set, String, Symbol, Uint8Array';

export default class Environment extends TestEnvironment {
  /** The parent of each `temporaryDirectory()`. Its name is short, because a socket's path is. */
  #directory = mkdtempSync(`${tmpdir()}/km-`);

  async setup() {
    await super.setup();
    // In Jest's sandbox, each use of a global is a call into Node. A constant of that name is not.
    runInContext(`const { ${builtins} } = globalThis;`, this.context);
    chmodSync(this.#directory, 0o755);
    this.global.process.env.KRILLMANAGER_TEST_DIR = this.#directory;
  }

  async teardown() {
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
    await super.teardown();
  }
}
