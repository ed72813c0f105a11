import {
  capabilitiesOf,
  exitCodes,
  minuteMs,
  onChange,
  rethrowAs,
  UserError,
  until,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';

/** Ends the wait of a key rollover, and returns when the parents have revoked the old keys. */
export async function revokeOldKeyCommand(context: Context, ca: string): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager revoke-old-key');
  await currentCluster(machine);
  const { api } = machine.roaSources();
  const cas = await api
    .cas()
    .catch(rethrowAs('Krill does not list its CAs', 'see "krillmanager status"'));
  if (!cas.includes(ca))
    throw new UserError(`Krill has no CA ${JSON.stringify(ca)}`, { hint: 'see "krillc list"' });
  const parentsIn = async (...states: readonly string[]) =>
    Object.values((await api.ca(ca)).resource_classes)
      .filter(({ keys }) => states.some((state) => state in keys))
      .map(({ parent_handle }) => parent_handle);
  // After a theft, success must not leave the stolen key in use below any parent.
  const requireActivated = async (): Promise<void> => {
    const [parent] = await parentsIn('roll_pending', 'roll_new');
    if (parent === undefined) return;
    throw new UserError(`CA ${ca} still signs with its old key below the parent ${parent}`, {
      hint: `when "krillc show --ca ${ca}" says "roll phase 2", run "krillc keyroll activate --ca ${ca}", and then this command`,
    });
  };

  const parents = [...new Set(await parentsIn('roll_old'))];
  if (parents.length === 0) {
    await requireActivated();
    print({ ca, parents, revoked: false }, `CA ${ca} has no old key.\n`);
    return exitCodes.ok;
  }
  const loss = `all ROAs of CA ${ca} and of its children, for each relying party that cannot fetch the new key's objects yet`;
  if (options.dryRun) {
    print({ ca, parents, revoked: false }, `Revoking the old key would invalidate ${loss}.\n`);
    return exitCodes.ok;
  }
  await context.confirm({ what: 'Revoking the old key now', warnings: [loss], word: 'revoke' });
  const { delaysRevocation } = capabilitiesOf((await machine.release()).krillPatches);
  await (delaysRevocation ? api.revokeOldKey(ca) : api.sync(ca, 'parents'));
  log(`Asking ${parents.join(', ')} to revoke the old key …`);
  await until(async () => (await parentsIn('roll_old')).length === 0, {
    clock: machine.clock,
    timeoutMs: 5 * minuteMs,
    what: 'the parent to revoke the old key',
    hint: `Krill keeps trying. See "krillc parents statuses --ca ${ca}", and ask the parent`,
    failing: onChange(log),
  });
  await requireActivated();
  print({ ca, parents, revoked: true }, `The old key of CA ${ca} is revoked.\n`);
  return exitCodes.ok;
}
