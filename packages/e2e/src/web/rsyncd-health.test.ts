import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const script = fileURLToPath(new URL('../../../../docker/rsyncd/healthcheck', import.meta.url));

/** Has two child processes, like an rsyncd with two connections, and closes each new connection. */
const busyListener = `
  const { spawn } = require('node:child_process');
  const connected = [1, 2].map(() => spawn('sleep', ['60']));
  require('node:net').createServer((socket) => socket.destroy()).listen(0, '::', function () {
    console.log(this.address().port);
  });
  process.on('SIGTERM', () => {
    for (const each of connected) each.kill();
    process.exit();
  });`;

let dir: string;
let listener: ChildProcess;
let port: string;

beforeAll(async () => {
  dir = temporaryDirectory();
  listener = spawn(process.execPath, ['-e', busyListener], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output] = listener.stdout === null ? [] : await once(listener.stdout, 'data');
  port = String(output).trim();
  writeFileSync(join(dir, 'listener.pid'), `${listener.pid}\n`);
  writeFileSync(join(dir, 'healthcheck'), readFileSync(script, 'utf8').replace('/run/', `${dir}/`));
});

afterAll(() => {
  listener.kill();
});

test.each([
  ['is ill when it does not list its modules', '3', false],
  ['is not ill when all its places are taken, and nobody else is answered', '2', true],
])('an rsyncd %s', async (_what, places, healthy) => {
  const argv = [join(dir, 'healthcheck'), port, places];
  const { code } = await runProgram('bash', argv, { env: process.env, timeoutMs: 20_000 });
  expect(code === 0).toBe(healthy);
});
