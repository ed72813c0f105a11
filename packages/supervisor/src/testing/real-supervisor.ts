import { flushCompileCache } from 'node:module';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { krillPathsBelow } from '../paths.ts';
import { pollIntervalMs } from '../policy.ts';
import { supervise } from '../supervise.ts';

/** A supervisor for a real Krill on any directory: ROOT CLUSTER */
const [root = '', clusterId = ''] = process.argv.slice(2);
const stop = new AbortController();
process.on('SIGTERM', () => stop.abort());

// Node writes its cache at the exit, but tests kill this process.
flushCompileCache();

const paths = krillPathsBelow(root);

process.exit(
  await supervise({
    paths,
    clusterId,
    log: (line) => process.stderr.write(`${line}\n`),
    signal: stop.signal,
    isVolume: async () => true,
    api: krillApi(overSocket(paths.socket)),
    majoritySeen: () => 'unknown',
    pollIntervalMs,
  }),
);
