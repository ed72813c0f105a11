import {
  agentReports,
  type ClockState,
  clockAwaitedMs,
  hasClockJumped,
  hourMs,
  minuteMs,
  paths,
  readableToAll,
} from '@krillmanager/core';
import type { SharedState, Task, Writes } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

type ClockPorts = Pick<TaskPorts, 'local' | 'clock' | 'monotonicMs'> &
  Writes<SharedState, 'clockReport'> & {
    readonly server: Pick<TaskPorts['server'], 'readTimeSync'>;
  };

const file = `${paths.heartbeats}/${agentReports.clock}`;

const stateBeforeSync = (uptimeMs: number): ClockState =>
  uptimeMs < clockAwaitedMs ? 'awaited' : 'unsynchronised';

/** Krill may start before the time service has been asked. Until then, the clock is in doubt. */
export async function markClockUnverified({
  local,
  monotonicMs,
  state,
}: ClockPorts): Promise<void> {
  state.clockReport = { state: stateBeforeSync(monotonicMs()), offsetMs: 0 };
  if ((await local.read(file)) === null)
    await local.write(file, JSON.stringify(state.clockReport), readableToAll);
}

/** Tells Krill's supervisor whether it can trust the clock. A later change of `offsetMs` reveals a clock jump. */
async function reportClock({
  local,
  clock,
  monotonicMs,
  state,
  server,
}: ClockPorts): Promise<void> {
  const offsetMs = clock.now() - monotonicMs();
  const { hasService, isSynchronised } = await server.readTimeSync();
  const fallbackState = hasService ? stateBeforeSync(monotonicMs()) : 'unmanaged';
  state.clockReport = { state: isSynchronised ? 'synchronised' : fallbackState, offsetMs };
  await local.write(file, JSON.stringify(state.clockReport), readableToAll);
}

/**
 * Rare, because each query starts systemd-timedated, which logs. `awaited`: just booted. `unmanaged`: no time service.
 */
const askEveryMs: Readonly<Record<ClockState, number>> = {
  synchronised: hourMs,
  awaited: 2000,
  unsynchronised: minuteMs,
  unmanaged: 4 * minuteMs,
};

export function checkClock(ports: ClockPorts): Task {
  const { clock, monotonicMs, state } = ports;
  return {
    name: 'clock',
    everyMs: () => {
      const { state: clockState, offsetMs } = state.clockReport;
      if (hasClockJumped(clock.now() - monotonicMs(), offsetMs)) return 0;
      // The time service may start after the agent.
      return askEveryMs[
        clockState === 'unmanaged' && monotonicMs() < clockAwaitedMs ? 'awaited' : clockState
      ];
    },
    run: async () => {
      await reportClock(ports);
      return {
        notes:
          state.clockReport.state === 'unsynchronised'
            ? ['the clock is not synchronised: see "timedatectl"']
            : [],
      };
    },
  };
}
