import { flushCompileCache } from 'node:module';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { placesBelow } from '../paths.ts';
import { lookEveryMs } from '../policy.ts';
import { supervise } from '../supervise.ts';

/** A supervisor for a real Krill on any directory: ROOT CLUSTER */
const [root = '', clusterId = ''] = process.argv.slice(2);
const stop = new AbortController();
process.once('SIGTERM', () => stop.abort());

// Node writes its cache at the exit, but tests kill this process.
flushCompileCache();

const places = placesBelow(root);

process.exit(
  await supervise({
    places,
    clusterId,
    say: (line) => process.stderr.write(`${line}\n`),
    signal: stop.signal,
    isVolume: async () => true,
    api: krillApi(overSocket(places.socket)),
    majoritySeen: () => 'unknown',
    lookEveryMs,
  }),
);
