/**
 * Stops Krill gracefully. Krill exits at SIGTERM in the middle of any call, and the supervisor lacks
 * the rights to close its port. So the supervisor reports Krill's phase, and the node's agent closes
 * the port in the firewall.
 *
 * Invariant: only `stop` waits for open calls. `kill` acts at once.
 */

import { existsSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { count, type KrillPhase, killedWithSupervisor, messageOf } from '@krillmanager/core';
import { countConnections, tcpAnswers } from '@krillmanager/host';
import { actionsOf } from '../actions.ts';
import type { KrillPaths } from '../paths.ts';
import { openCallsMs, portClosedMs } from '../policy.ts';
import { replaceFileSync } from '../records.ts';
import type { Supervision } from '../supervision.ts';
import type { KrillProcess } from './krill-process.ts';

const pollEveryMs = 100;

/** Wraps Krill's process, so that it reports its phases, and finishes its open calls before it stops. */
export function withPhases(
  krill: KrillProcess,
  port: number,
  { paths, log }: Pick<Supervision, 'paths' | 'log'>,
): KrillProcess {
  let phase: KrillPhase | null = null;
  const enter = (nextPhase: KrillPhase | null): void => {
    phase = nextPhase;
    try {
      if (phase === null) rmSync(paths.phase, { force: true });
      else replaceFileSync(paths.phase, JSON.stringify({ phase }));
    } catch (error) {
      log(`Krill's phase is not reported: ${messageOf(error)}`);
    }
  };
  // A leftover file means that the previous supervisor died together with its Krill.
  if (existsSync(paths.phase)) actionsOf({ paths, log }).record('krill-exit', killedWithSupervisor);
  enter('running');
  return {
    ...krill,
    ended: krill.ended.finally(() => enter(null)),
    kill: () => {
      krill.kill();
      if (phase !== null) enter('killed');
    },
    stop: () => {
      if (phase !== 'running') return;
      enter('stopping');
      void awaitOpenCalls(port)
        .then(
          (openCalls) =>
            openCalls > 0 && log(`stopping Krill with ${count(openCalls, 'open call')}`),
        )
        .catch((error: unknown) => log(`open calls are not known: ${messageOf(error)}`))
        .then(() => phase !== null && krill.stop());
    },
  };
}

/**
 * Waits until the port is closed, and then until it has no connection. If no agent closes the port,
 * this waits for a gap between two calls.
 * @returns the number of calls that are still open
 */
export async function awaitOpenCalls(
  port: number,
  nowMs = () => performance.now(),
): Promise<number> {
  const beganMs = nowMs();
  while (nowMs() - beganMs < portClosedMs && (await tcpAnswers('127.0.0.1', port)))
    await pause(pollEveryMs);
  for (;;) {
    const openCalls = await countConnections(port);
    if (openCalls === 0 || nowMs() - beganMs >= openCallsMs) return openCalls;
    await pause(pollEveryMs);
  }
}

/** Whether the kernel has killed a process of this container for lack of memory. */
export async function hasOomKill({ cgroup }: KrillPaths): Promise<boolean> {
  const counters = ['memory.events', 'memory/memory.oom_control'].map((name) =>
    readFile(join(cgroup, name), 'utf8').catch(() => ''),
  );
  return (await Promise.all(counters)).some((text) => /^oom_kill [1-9]/m.test(text));
}
