import { type ClusterSettings, withRestarted } from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';
import { settingsToChange } from '../configuration/current-settings.ts';
import { getsOtherToken } from '../configuration/requested-settings.ts';
import { ownAddressIn } from '../init/parse-options.ts';
import { desiredCluster } from './desired-cluster.ts';
import type { CommandMachine } from './machine.ts';

/**
 * The current cluster in this server's release, with changed settings.
 * @throws UserError if this server does not know the current settings
 */
export async function currentCluster(
  machine: CommandMachine,
  change: (settings: ClusterSettings) => ClusterSettings = (settings) => settings,
): Promise<Desired> {
  const release = await machine.release();
  const current = await settingsToChange(machine);
  // A lost token is created again, and Krill reads it only at its start.
  const isTokenLost = await getsOtherToken(undefined, machine);
  const settings = change(isTokenLost ? withRestarted(current, ['krill']) : current);
  const self = ownAddressIn(settings.nodes, machine.addresses());
  return desiredCluster(settings, release, { self, slaveTimeoutSeconds: 0 });
}
