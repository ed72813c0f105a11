import {
  type ClusterSettings,
  exitCodes,
  membersOnly,
  type ServiceName,
  serviceNames,
  UserError,
  usageError,
  withRestarted,
} from '@krillmanager/core';
import { mirrorOnly, servicesOnly } from '@krillmanager/plan';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';
import { requireRole } from '../run/require-role.ts';

/** Starts what `stop` stopped, with the settings of the last `init`. */
export const startCommand = (context: Context): Promise<number> =>
  changeServices(context, {
    name: 'start',
    change: ({ stopped: _, ...settings }) => settings,
    services: serviceNames,
    successText: 'Started.',
  });

/** Stops Krill and refuses clients on every node, also after a reboot, until `start`. */
export const stopCommand = (context: Context): Promise<number> =>
  changeServices(context, {
    name: 'stop',
    change: (settings) => ({ ...settings, stopped: true }),
    services: serviceNames,
    successText: 'Stopped.',
    // A mirror stops only itself.
    ...(context.machine.role === 'member' && { confirm: () => countDown(context, stopWarning) }),
  });

const stopWarning =
  'This stops Krill, RRDP and rsync on ALL nodes, until "krillmanager start". To take out only this server, use "krillmanager drain".';

/** Restarts one service or all, one node after the other, and waits for each. */
export function restartCommand(context: Context, name?: string): Promise<number> {
  if (name === 'krill') requireRole(context.machine, membersOnly, 'restart krill');
  const services = serviceNames.filter((each) => name === undefined || each === name);
  if (services.length === 0) {
    throw usageError(
      `there is no service "${name}"`,
      `restart ${serviceNames.join(', ')}, or all of them without a name`,
    );
  }
  return changeServices(context, {
    name: 'restart',
    change: (settings) => requestRestart(settings, services),
    services,
    successText: 'Restarted.',
  });
}

function requestRestart(settings: ClusterSettings, names: readonly ServiceName[]): ClusterSettings {
  if (!settings.stopped) return withRestarted(settings, names);
  throw new UserError('the cluster is stopped', { hint: 'run "krillmanager start"' });
}

interface Change {
  readonly name: string;
  readonly change: (settings: ClusterSettings) => ClusterSettings;
  /** The other services do not change. */
  readonly services: readonly ServiceName[];
  readonly successText: string;
  readonly confirm?: () => Promise<void>;
}

const changeServices = (context: Context, { change, services, successText, ...command }: Change) =>
  changeCluster(context, {
    ...command,
    scope: servicesOnly({ krill: services.includes('krill') }),
    mirrorScope: mirrorOnly,
    desired: () => currentCluster(context.machine, change),
    finish: (_desired, steps) =>
      context.print({ event: 'finished', ok: true, steps }, `${successText}\n`),
  });

const seconds = 10;

/**
 * Gives a person at a terminal the time to cancel. It asks nothing, so a script with a terminal
 * still works.
 * @throws UserError (exit 3) at Ctrl-C
 */
async function countDown({ machine, options, log }: Context, warning: string) {
  const { stderr, clock } = machine;
  if (options.yes || !stderr.isTTY) return;
  let isInterrupted = false;
  const stopListening = machine.onInterrupt(() => {
    isInterrupted = true;
  });
  log(`! ${warning}`);
  stderr.write('Press Ctrl-C to cancel. --yes skips this wait:');
  for (let left = seconds; left > 0 && !isInterrupted; left -= 1) {
    stderr.write(` ${left}`);
    await clock.sleep(1000);
  }
  stopListening();
  stderr.write('\n');
  if (!isInterrupted) return;
  throw new UserError('cancelled', {
    hint: 'nothing was changed',
    exitCode: exitCodes.notConfirmed,
  });
}
