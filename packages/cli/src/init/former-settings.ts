import {
  formerKrillSchema,
  onVolume,
  openSettings,
  readRecord,
  Secret,
  UserError,
  withRestarted,
} from '@krillmanager/core';
import { KrillDoesNotStart, servicesOnly } from '@krillmanager/plan';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';

/**
 * If Krill does not start with new settings, this rolls back to the settings with which Krill last worked.
 * @throws in any case: the error, or one that says what was done
 */
export async function rollBackKrillSettings(
  context: Context,
  error: unknown,
  { name, remedy }: { readonly name: string; readonly remedy: string },
): Promise<never> {
  const { machine, log } = context;
  if (!(error instanceof KrillDoesNotStart)) throw error;
  const former = await readRecord(machine.files, onVolume.krillFormer, formerKrillSchema);
  if (former === null) throw error;
  const { settings, secrets } = former;
  log(`✗ ${error.message}\nRolling back to Krill's previous settings …`);
  await changeCluster(context, {
    name,
    scope: servicesOnly({ krill: true }),
    desired: async () => ({
      // If only the secrets differ, nothing else would start Krill again.
      ...(await currentCluster(machine, (current) =>
        withRestarted(openSettings({ ...current, ...settings }), ['krill']),
      )),
      ...(secrets !== null && { krillSecrets: new Secret(secrets) }),
    }),
    finish: () => undefined,
  });
  throw new UserError(`${error.message}. It runs with its former settings again`, {
    hint: `see why in "krillmanager logs krill"; ${remedy}`,
    cause: error,
  });
}
