/**
 * Runs in the VM: the agent's task for the clock, and the supervisor with a real Krill on the local
 * disk. Docker and GlusterFS alone would keep the emulated CPUs busy.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { View } from '@krillmanager/agent/reconcile/view';
import { checkClock, markClockUnverified } from '@krillmanager/agent/tasks/server/clock';
import { newAgentState } from '@krillmanager/agent/tasks/state';
import { allNodesWereDown } from '@krillmanager/core';
import { hostFiles, monotonicMs, readTimeSync, systemClock } from '@krillmanager/host';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { supervise } from '@krillmanager/supervisor/supervise';
import { scheduler } from '@krillmanager/tasks';

const pollIntervalMs = 10_000;
const paths = krillPathsBelow('/');
const log = (line: string): void => void process.stderr.write(`${line}\n`);
for (const file of [paths.clock, paths.troubles]) mkdirSync(dirname(file), { recursive: true });
// What the agent of a single server reports after its boot.
writeFileSync(paths.witnesses, JSON.stringify({ askedAtMs: 0, doubt: allNodesWereDown }));

const ports = {
  server: { readTimeSync },
  local: hostFiles(),
  clock: systemClock,
  monotonicMs,
  state: newAgentState(),
};
await markClockUnverified(ports);
const tasks = scheduler([checkClock(ports)], { ...ports, isChosen: () => true, warn: log });
setInterval(() => tasks.poll({ role: 'member' } as View), pollIntervalMs);

process.exit(
  await supervise({
    paths,
    clusterId: 'vm',
    log,
    signal: new AbortController().signal,
    isVolume: async () => true,
    api: krillApi(overSocket(paths.socket)),
    majoritySeen: () => 'alone',
    pollIntervalMs,
  }),
);
