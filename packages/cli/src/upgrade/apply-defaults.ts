import {
  type ClusterSettings,
  count,
  type FormerDefault,
  listFormerDefaults,
  membersOnly,
  onChange,
  timeoutsMs,
  waitAWhile,
  withTodaysDefaults,
} from '@krillmanager/core';
import { defaultsOnly } from '@krillmanager/plan';
import { currentSettings, settingsToChange } from '../configuration/current-settings.ts';
import { rollBackKrillSettings } from '../init/former-settings.ts';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';
import type { CommandMachine } from '../run/machine.ts';
import { requireRole } from '../run/require-role.ts';
import { findOverlongUris, overlongUriLines } from './overlong-uris.ts';

/** `upgrade --defaults`: lists what today's defaults change, asks, and applies them. */
export async function applyDefaults(context: Context): Promise<number> {
  const { machine, log, print } = context;
  machine.requireRoot('krillmanager upgrade --defaults');
  requireRole(machine, membersOnly, 'upgrade --defaults', 'a mirror has no defaults to change');
  await awaitVolume(context);
  const settings = await settingsToChange(machine);
  const formerDefaults = await readFormerDefaults(settings, machine);
  const isListed = (name: FormerDefault['name']) =>
    formerDefaults.some((each) => each.name === name);
  const overlongUris = isListed('maxUriLength') ? await findOverlongUris(context) : [];
  // Not a part of the question, because --yes must not hide it.
  const lines = [...changeLines(formerDefaults), ...overlongUriLines(overlongUris, settings)];
  if (lines.length > 0) log(`${lines.join('\n')}\n`);
  const warnings = [
    `the changes that are listed above: ${count(formerDefaults.length, 'default')}`,
    ...(overlongUris.length > 0
      ? [`${count(overlongUris.length, 'object')} with an overlong URI may be removed`]
      : []),
    ...(isListed('storageTls')
      ? ['GlusterFS changes to TLS for good, and Krill is down for up to two minutes']
      : []),
  ];
  const fields = { formerDefaults, overlongUris };
  return changeCluster(context, {
    name: 'upgrade',
    scope: defaultsOnly,
    desired: () => currentCluster(machine, withTodaysDefaults),
    planFields: fields,
    confirm: async () => {
      // An earlier run has asked, and was interrupted after it had stored the answer.
      if (formerDefaults.length === 0) return;
      await context.confirm({ what: "Applying today's defaults", warnings, word: 'apply' });
    },
    isConfirmed: ({ kind }) => kind === 'tls.switch' && isListed('storageTls'),
    finish: (_desired, steps) =>
      print(
        { event: 'finished', ok: true, steps, ...fields },
        `${steps === 0 ? 'Nothing to do: the' : 'The'} cluster has today's defaults.\n`,
      ),
  }).catch((error: unknown) =>
    rollBackKrillSettings(context, error, {
      name: 'upgrade',
      remedy: 'remove the cause, or keep a former value with its key, and run the command again',
    }),
  );
}

/** If a run has died during the switch to TLS, the agents complete it and remount the volume. */
async function awaitVolume({ machine, log }: Context): Promise<void> {
  const logOnce = onChange(log);
  const isSettled = async (): Promise<boolean> => {
    const { settings, readable } = await currentSettings(machine);
    if (readable || settings === null) return true;
    logOnce('Waiting for the volume …');
    return false;
  };
  await waitAWhile(isSettled, { clock: machine.clock, timeoutMs: timeoutsMs.tlsSwitch });
}

export const readFormerDefaults = async (
  settings: ClusterSettings,
  { storageTls }: CommandMachine,
): Promise<readonly FormerDefault[]> => listFormerDefaults(settings, await storageTls.facts());

function changeLines(formerDefaults: readonly FormerDefault[]): readonly string[] {
  if (formerDefaults.length === 0) return [];
  return [
    "Today's defaults change this:",
    ...formerDefaults.flatMap(({ effect, keys, former, value }) => [
      `  ${effect}`,
      ...keys.map((key) => `    ${key}: from ${former ?? "Krill's default"} to ${value}`),
    ]),
    'To keep a value, first set its key with "krillmanager edit".',
  ];
}
