import { resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
import { openBackup } from '@krillmanager/backup/archive/open-backup';
import { membersOnly, UserError } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { byVersion } from '@krillmanager/krill-data';
import { openNodeTarget } from '@krillmanager/roas/node-target';
import { fileSource, openNodeSource } from '@krillmanager/roas/read-roas';
import { settingsToChange } from '../configuration/current-settings.ts';
import { ownAddressIn } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';
import { requireRole } from '../run/require-role.ts';
import { checkServerVariable } from '../run/server-variable.ts';
import { takeLock } from '../run/take-lock.ts';
import type { KrillAccess, RoaContext } from './context.ts';

export function roaContextOf(context: Context): RoaContext {
  const { stderr, environment, clock, network, isRoot, role, local } = context.machine;
  const node = {
    isUsable: async () =>
      isRoot && role !== 'mirror' && (await localStore(local).load()).settings !== null,
    open: (name: string) => openNode(context, name),
  };
  return { ...context, stderr, environment, clock, resolve: network.resolve, node };
}

function openNode(context: Context, name: string): KrillAccess {
  const { machine } = context;
  const { from } = context.options;
  requireRole(machine, membersOnly, name, 'run it on a node of the cluster, or give --server');
  try {
    machine.requireRoot(`krillmanager ${name}`);
  } catch (error) {
    if (!(error instanceof UserError) || from !== undefined) throw error;
    const { message, hint, exitCode } = error;
    throw new UserError(message, { hint: `${hint}; or give --server, and a login`, exitCode });
  }
  return {
    read: async (work) => {
      if (from === undefined) {
        // Without the volume, the list would be empty.
        checkServerVariable(context, await settingsToChange(machine), false);
        return work(await openNodeSource(machine));
      }
      return machine.withWorkDirectory(async (directory) => {
        const proxy = (await localStore(machine.local).load()).settings?.proxy;
        const { data, krillVersion } = await openBackup(resolveBackup(from), directory, proxy);
        // An earlier Krill has its last changes in other files, so they would be missing.
        if (byVersion(krillVersion ?? '0', '0.14') >= 0) return work(fileSource({ data }));
        throw new UserError(`cannot read the ROAs in ${from}: it is not from Krill 0.14 or later`, {
          hint: 'list them with "krillc roas list" on that Krill',
        });
      });
    },
    change: async (work, { isDryRun }) => {
      const settings = await settingsToChange(machine);
      checkServerVariable(context, settings, true);
      const self = () => ownAddressIn(settings.nodes, machine.addresses());
      const target = await openNodeTarget(machine, settings, self);
      if (isDryRun) return work(target);
      const author = await machine.login();
      const lock = await takeLock(`krillmanager ${name}`, machine);
      return work({ ...target, author, beforeChange: lock.renew }).finally(lock.release);
    },
  };
}
