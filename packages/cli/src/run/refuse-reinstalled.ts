import { answersOf, UserError } from '@krillmanager/core';
import { isWaitingSlave } from '@krillmanager/plan';
import { currentSettings } from '../configuration/current-settings.ts';
import type { CommandMachine } from './machine.ts';

/**
 * Ends the wait for a Swarm leader if a majority of the nodes were reinstalled. Their answers are not
 * authenticated, so they count only if the volume has lost its quorum, too.
 * @throws UserError that advises `recover`
 */
export async function refuseReinstalled(machine: CommandMachine): Promise<void> {
  const { settings, readable } = await currentSettings(machine);
  if (settings === null || readable) return;
  const answers = await answersOf(settings.nodes, machine.agents.plainFacts);
  const newServers = [...answers].flatMap(([ip, { unverified }]) =>
    isWaitingSlave(unverified) ? [ip] : [],
  );
  if (newServers.length * 2 <= settings.nodes.length) return;
  throw new UserError(
    `${newServers.join(', ')} are in no cluster, as after a reinstallation, so the Docker Swarm and the volume lack their quorum`,
    { hint: 'run "krillmanager recover" here, then add them again with "krillmanager init"' },
  );
}
