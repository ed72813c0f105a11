#!/usr/bin/env node
// npm brings no container images and no units. So this calls the release, which `init` offers to build.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isInit, offerRelease } from './build-release.js';
import { runClientIfAsked } from './roa-client.js';

const program = '/opt/krillmanager/current/krillmanager';
const argv = process.argv.slice(2);
await runClientIfAsked(existsSync(program));
if (!existsSync(program) && isInit(argv)) await offerRelease(argv);
if (!existsSync(program) && /^(--)?version$/.test(argv.join(' '))) {
  const { version } = createRequire(import.meta.url)('../package.json');
  process.stdout.write(
    `krillmanager ${version}, without a release: it has "roas", "aspas" and "pipeline" with --server\n`,
  );
  process.exit(0);
}
if (!existsSync(program)) {
  process.stderr.write(
    `✗ the release of Krill Manager is not installed on this machine
  on a server for a cluster, "krillmanager init" offers to build and install it
`,
  );
  process.exit(1);
}
process.exitCode = spawnSync(program, argv, { stdio: 'inherit' }).status ?? 1;
