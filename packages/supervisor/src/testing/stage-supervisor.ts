import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { krillApi } from '@krillmanager/krill-api';
import { majorityReader } from '@krillmanager/krill-locks/lock-keeper';
import { isOnFuse } from '../guard-volume.ts';
import { krillPathsBelow } from '../paths.ts';
import { supervise, volumeErrorExitCode } from '../supervise.ts';

/** A supervisor with the `krill` in PATH, and Krill's answers in files: ROOT CLUSTER [fuse] */
const [root = '', clusterId = '', volume] = process.argv.slice(2);
const stop = new AbortController();
process.on('SIGTERM', () => stop.abort());

/** All hosts of a lab share this clock. */
const monotonicMs = (): bigint => process.hrtime.bigint() / 1_000_000n;

// Node writes its cache at the exit, but tests kill this process.
flushCompileCache();

const paths = krillPathsBelow(root);
const code = await supervise({
  paths,
  clusterId,
  log: (line) => process.stderr.write(`${monotonicMs()} ${line}\n`),
  signal: stop.signal,
  isVolume: volume === 'fuse' ? isOnFuse : async () => !existsSync(join(root, 'not-a-volume')),
  api: krillApi(async (path, method) => {
    if (method === 'POST') await appendFile(join(root, 'log'), `POST ${path}\n`);
    return readFile(join(root, 'answers', path));
  }),
  majoritySeen: majorityReader(paths.majority),
  pollIntervalMs: 50,
});
// The container's main function does the same.
if (code === volumeErrorExitCode) process.kill(process.pid, 'SIGKILL');
process.exit(code);
