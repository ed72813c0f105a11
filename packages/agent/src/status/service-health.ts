/*
 * The agent checks the serving stack itself. Each check by Docker starts several processes and syncs
 * the container's state to the disk, so Docker's own checks are rare, and their result is not used.
 *
 * Invariant: load makes no service unhealthy, because a restart would break its downloads. A busy
 * service answers late, and one that hangs never does. So a check waits for a whole minute.
 */

import { type ContainerState, type Containers, messageOf } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import { every } from '@krillmanager/tasks';
import type { ServedContent } from './served-content.ts';

const checkEveryMs = 10_000;
/** A pending check counts as one failure in each period, until its answer arrives. */
const servingMaxFailures = 6;
const checkTimeoutMs = servingMaxFailures * checkEveryMs;
/** As for "krillsync --health". */
const reportValidMs = 30_000;
const illnessMaxChars = 300;

/** Whether krillsync's report is recent. It cannot write one on a full or read-only disk. */
export const isSyncAlive = (at: unknown): boolean =>
  Math.abs(Date.now() - Date.parse(String(at))) <= reportValidMs;

interface ServiceCheck {
  /** Rejects with what is wrong. */
  readonly run: () => Promise<unknown>;
  /** This many failures in a row make the service unhealthy. */
  readonly maxFailures: number;
}

interface CheckPorts {
  /** Null if this node has no settings. */
  readonly readContent: () => Promise<Pick<ServedContent, 'httpProblem' | 'rsyncProblem'> | null>;
  readonly nginxHealth: (timeoutMs: number) => Promise<unknown>;
  readonly greetRsyncd: (timeoutMs: number) => Promise<unknown>;
  readonly readSyncHealth: () => Promise<Readonly<Record<string, unknown>>>;
}

export function serviceChecks(ports: CheckPorts) {
  const { readContent, nginxHealth, greetRsyncd, readSyncHealth } = ports;
  const sample = sharedAnswer(readContent, Date, 0);
  return {
    nginx: {
      maxFailures: servingMaxFailures,
      // A restart repairs neither content nor certificate. So NGINX is healthy while its status port answers.
      run: async () =>
        (await sample())?.httpProblem === null ||
        nginxHealth(checkTimeoutMs).catch(throwUnlessFull),
    },
    rsyncd: {
      maxFailures: servingMaxFailures,
      run: async () => !(await sample())?.rsyncProblem || greetRsyncd(checkTimeoutMs),
    },
    krillsync: {
      // A large update may delay its reports.
      maxFailures: 4,
      run: async () => {
        const { at, ok, error } = await readSyncHealth();
        if (typeof at !== 'string') throw new Error('its health.json is missing or damaged');
        if (!isSyncAlive(at)) throw new Error(`no sign of life since ${at}`);
        if (ok !== true) throw new Error(String(error));
      },
    },
  };
}

/** A reset means that NGINX is at its connection limit, not hung: a full worker accepts and closes at once. */
function throwUnlessFull(error: unknown): void {
  if (errorCode(error) !== 'ECONNRESET') throw error;
}

/** One run of a container, from its start to its exit. */
interface ContainerRun extends Pick<ContainerState, 'id' | 'startedAtMs' | 'health' | 'illness'> {
  readonly failures: number;
}

const isSameRun = (
  run: ContainerRun | undefined,
  { id, startedAtMs }: Pick<ContainerRun, 'id' | 'startedAtMs'>,
): run is ContainerRun => run?.id === id && run.startedAtMs === startedAtMs;

/** Checks on its own timer, because the agent's loop may wait for minutes. */
export function watchServices(
  containers: Pick<Containers, 'list'>,
  checks: Readonly<Record<string, ServiceCheck>>,
) {
  let runs = new Map<string, ContainerRun>();
  const openChecks = new Set<string>();

  const check = async (name: string, { run, maxFailures }: ServiceCheck): Promise<void> => {
    const checkedRun = runs.get(name);
    if (checkedRun === undefined) return;
    let failure: string | null = 'its health check hangs';
    // A read from a stalled disk keeps a thread, so there is never a second one.
    if (!openChecks.has(name)) {
      openChecks.add(name);
      failure = await run().then(() => null, messageOf);
      openChecks.delete(name);
    }
    // Failures may have been counted while this check was open.
    const currentRun = runs.get(name);
    if (isSameRun(currentRun, checkedRun))
      runs.set(name, afterCheck(currentRun, failure, maxFailures));
  };

  const runOf = ({ name, id, startedAtMs }: ContainerState): ContainerRun => {
    const lastRun = runs.get(name);
    if (isSameRun(lastRun, { id, startedAtMs })) return lastRun;
    return { id, startedAtMs, health: 'starting', illness: null, failures: 0 };
  };

  return {
    /** The containers, with the results of these checks in place of Docker's. */
    list: async (): Promise<readonly ContainerState[]> => {
      const allContainers = await containers.list();
      const watchedContainers = allContainers.filter(
        ({ name, running }) => running && name in checks,
      );
      runs = new Map(watchedContainers.map((each) => [each.name, runOf(each)]));
      return allContainers.map((each) => {
        const { health, illness } = runs.get(each.name) ?? each;
        return { ...each, health, illness };
      });
    },
    startTimer: () =>
      every(checkEveryMs, () => {
        for (const [name, each] of Object.entries(checks)) void check(name, each);
      }),
  };
}

function afterCheck(run: ContainerRun, failure: string | null, maxFailures: number): ContainerRun {
  if (failure === null) return { ...run, health: 'healthy', illness: null, failures: 0 };
  const failures = run.failures + 1;
  if (failures < maxFailures) return { ...run, failures };
  return { ...run, failures, health: 'unhealthy', illness: failure.slice(0, illnessMaxChars) };
}
