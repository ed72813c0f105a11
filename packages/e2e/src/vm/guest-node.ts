/**
 * Runs in the VM: the agent's task for the clock, and the supervisor with a real Krill on the local
 * disk. Docker and GlusterFS alone would keep the emulated CPUs busy.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { View } from '@krillmanager/agent/reconcile/view';
import { agentReadings } from '@krillmanager/agent/tasks/readings';
import { checkClock, markClockUnverified } from '@krillmanager/agent/tasks/server/clock';
import { allNodesWereDown } from '@krillmanager/core';
import { hostFiles, monotonicMs, readTimeSync, systemClock } from '@krillmanager/host';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { placesBelow } from '@krillmanager/supervisor/paths';
import { supervise } from '@krillmanager/supervisor/supervise';
import { scheduler } from '@krillmanager/tasks';

const lookEveryMs = 10_000;
const places = placesBelow('/');
const say = (line: string): void => void process.stderr.write(`${line}\n`);
for (const file of [places.clock, places.troubles]) mkdirSync(dirname(file), { recursive: true });
// What the agent of a single server reports after its boot.
writeFileSync(places.witnesses, JSON.stringify({ askedAtMs: 0, doubt: allNodesWereDown }));

const ports = {
  readTimeSync,
  local: hostFiles(),
  clock: systemClock,
  monotonicMs,
  ...agentReadings(),
};
await markClockUnverified(ports);
const tasks = scheduler([checkClock(ports)], { ...ports, isChosen: () => true, warn: say });
setInterval(() => tasks.look({ role: 'member' } as View), lookEveryMs);

process.exit(
  await supervise({
    places,
    clusterId: 'vm',
    say,
    signal: new AbortController().signal,
    isVolume: async () => true,
    api: krillApi(overSocket(places.socket)),
    majoritySeen: () => 'alone',
    lookEveryMs,
  }),
);
