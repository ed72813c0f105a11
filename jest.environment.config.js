import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/** No test replaces one of these. */
const builtins =
  'Array, Boolean, JSON, Map, Math, Number, Object, Promise, Reflect, Set, String, Symbol, Uint8Array';

export default class Environment extends TestEnvironment {
  async setup() {
    await super.setup();
    // In Jest's sandbox, each use of a global is a call into Node. A constant of that name is not.
    runInContext(`const { ${builtins} } = globalThis;`, this.context);
  }
}
