import type { ClockState } from '@krillmanager/core';
import {
  agentReports,
  clockAwaitedMs,
  hasClockJumped,
  hourMs,
  membersOnly,
  minuteMs,
  paths,
  readableToAll,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

type ClockPorts = Pick<
  TaskPorts,
  'readTimeSync' | 'local' | 'clock' | 'monotonicMs' | 'setClockReport' | 'clockReport'
>;

const file = `${paths.heartbeats}/${agentReports.clock}`;

const stateBeforeSync = (upMs: number): ClockState =>
  upMs < clockAwaitedMs ? 'awaited' : 'unsynchronised';

/** Krill may start before the time service has been asked. Until then, the clock is in doubt. */
export async function markClockUnverified({
  local,
  monotonicMs,
  setClockReport,
  clockReport,
}: ClockPorts): Promise<void> {
  setClockReport({ state: stateBeforeSync(monotonicMs()), offsetMs: 0 });
  if ((await local.read(file)) === null)
    await local.write(file, JSON.stringify(clockReport()), readableToAll);
}

/** Tells Krill's supervisor whether it can trust the clock. */
async function reportClock({
  readTimeSync,
  local,
  clock,
  monotonicMs,
  setClockReport,
  clockReport,
}: ClockPorts): Promise<void> {
  const offsetMs = clock.now() - monotonicMs();
  const { hasService, isSynchronised } = await readTimeSync();
  const fallbackState = hasService ? stateBeforeSync(monotonicMs()) : 'unmanaged';
  setClockReport({ state: isSynchronised ? 'synchronised' : fallbackState, offsetMs });
  await local.write(file, JSON.stringify(clockReport()), readableToAll);
}

/** Each question starts systemd-timedated, which logs that. */
const askEveryMs: Readonly<Record<ClockState, number>> = {
  synchronised: hourMs,
  awaited: 2000,
  unsynchronised: minuteMs,
  unmanaged: 4 * minuteMs,
};

export function checkClock(ports: ClockPorts): Task {
  const { clock, monotonicMs, clockReport } = ports;
  return {
    name: 'clock',
    roles: membersOnly,
    everyMs: () => {
      const { state, offsetMs } = clockReport();
      if (hasClockJumped(clock.now() - monotonicMs(), offsetMs)) return 0;
      // The time service may start after the agent.
      return askEveryMs[
        state === 'unmanaged' && monotonicMs() < clockAwaitedMs ? 'awaited' : state
      ];
    },
    timeoutMs: 5 * minuteMs,
    run: async () => {
      await reportClock(ports);
      return {
        notes:
          clockReport().state === 'unsynchronised'
            ? ['the clock is not synchronised: see "timedatectl"']
            : [],
      };
    },
  };
}
