import {
  addressFault,
  type ClusterSettings,
  NodeErrors,
  notAMember,
  readSettings,
  type ServiceSettings,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { checkPermanent, readKrillState } from '@krillmanager/plan';

export type SettingsSources = Pick<Machine, 'mount' | 'files' | 'local'>;

/**
 * The settings that were last applied. They come from the volume, because another manager may have
 * changed them a moment ago. If the volume cannot be read, they come from this server's own copy. They
 * can change at any time unless the caller holds the lock. Null: this server is in no cluster.
 */
export async function currentSettings({ mount, files, local }: SettingsSources) {
  const { settings: localSettings } = await localStore(local).load();
  const { mounted, answering } = await mount.state();
  const readable = mounted && answering;
  const settings = (readable ? await readSettings(files) : null) ?? localSettings;
  return { settings, readable };
}

/** Right after `edit`, only the volume has a new `backup.remote`. But backups must work without the volume. */
export const newestSettings = async (machine: SettingsSources): Promise<ClusterSettings | null> =>
  (await currentSettings(machine).catch(() => localStore(machine.local).load())).settings;

/**
 * The current settings, for a command that changes them.
 * @throws UserError if this server does not know them
 */
export async function settingsToChange(machine: SettingsSources): Promise<ClusterSettings> {
  const { settings, readable } = await currentSettings(machine);
  if (settings === null) throw notAMember();
  if (readable) return settings;
  throw new UserError('the volume cannot be read here; nothing was changed', {
    hint: 'see "krillmanager status", or run the command on another manager',
  });
}

/**
 * Checks whether this server's cluster, if any, can still take these settings.
 * @throws NodeErrors with the settings that cannot change after Krill was initialised
 */
export async function refusePermanentChanges(
  wanted: ServiceSettings,
  machine: SettingsSources & { readonly files: VolumeFiles },
): Promise<void> {
  const { settings, readable } = await currentSettings(machine);
  if (!readable) return;
  const krill = { state: await readKrillState(machine) };
  const findings = checkPermanent({ settings, krill }, wanted);
  if (findings.length > 0)
    throw new NodeErrors('the cluster cannot take this configuration', findings);
}

/** @throws UserError if this member has lost its address. A plan would take it for another server */
export async function requireOwnAddress({ role, local, addresses }: Machine): Promise<void> {
  const { settings } = await localStore(local).load();
  const lostAddressFault = role === 'member' && addressFault(settings?.nodes ?? [], addresses());
  if (lostAddressFault) throw new UserError(lostAddressFault.what, { hint: lostAddressFault.todo });
}
