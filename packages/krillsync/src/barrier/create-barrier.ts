import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../command/log.ts';
import type { BarrierChoice } from '../command/options.ts';
import { replaceFile } from '../durable.ts';
import { isMarkerName } from './marker-directory.ts';
import { MarkerProcess } from './marker-process.ts';
import { PeerBarrier } from './peer-barrier.ts';

/** The barrier of a daemon that shares a directory with other nodes. The caller has to close it. */
export function peerBarrier(choice: BarrierChoice, stateDir: string, log: Log): PeerBarrier {
  const { dir, timeoutSeconds, peersFile, hintFile, name = ownName(stateDir) } = choice;
  log.info('waiting for the others at a barrier', { dir, name });
  return new PeerBarrier({
    name,
    newName: () => (choice.name === undefined ? storeNewName(stateDir) : newName(choice.name)),
    timeoutMs: timeoutSeconds * 1000,
    exchange: new MarkerProcess({ dir, peersFile, hintFile, log }),
    clock: {
      now: () => performance.now(),
      sleep: (ms, signal) => sleep(Math.max(0, ms), undefined, { signal }),
    },
    log,
  });
}

/**
 * Reads or creates a name with a random part, because host names are not always unique. Two nodes
 * with the same name would never wait for each other.
 */
function ownName(stateDir: string): string {
  try {
    const known = readFileSync(join(stateDir, 'barrier-name'), 'utf8').trim();
    if (isMarkerName(known)) return known;
  } catch {}
  return storeNewName(stateDir);
}

/** If the file cannot be written, the next start creates a new name. */
function storeNewName(stateDir: string): string {
  const host = hostname().replace(/[^A-Za-z0-9._-]/g, '');
  const name = newName(host.replace(/^[^A-Za-z0-9]+/, '') || 'node');
  try {
    replaceFile(join(stateDir, 'barrier-name'), `${name}\n`);
  } catch {}
  return name;
}

const newName = (base: string): string => `${base.slice(0, 64)}-${randomBytes(4).toString('hex')}`;
