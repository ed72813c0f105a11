import LightRunner from 'jest-light-runner/child-process';

/** With one worker, tests run in Jest's own process. A watch would keep their first modules there. */
// biome-ignore lint/style/noDefaultExport: Jest demands it
export default class Runner extends LightRunner {
  constructor(config, ...rest) {
    const minWorkers = config.watch || config.watchAll ? 2 : 1;
    super({ ...config, maxWorkers: Math.max(config.maxWorkers, minWorkers) }, ...rest);
  }
}
