import {
  type ClusterSettings,
  configurationText,
  isSameJson,
  parseConfiguration,
  paths,
  Secret,
  UserError,
} from '@krillmanager/core';
import type { KrillConf } from '@krillmanager/krill-data';
import type { Desired } from '@krillmanager/plan';
import { withKrillConf } from '@krillmanager/restore/bring-settings';
import { readAppliedText } from '../configuration/applied-text.ts';
import { currentCluster } from '../run/current-cluster.ts';
import type { CommandMachine } from '../run/machine.ts';

export const withoutStop = ({ stopped: _, ...settings }: ClusterSettings): ClusterSettings =>
  settings;

/** What a krill.conf adds to a restore; null if nothing. @throws UserError if the result is invalid */
export async function settingsChange(
  machine: CommandMachine,
  current: ClusterSettings,
  conf: KrillConf | null,
) {
  const desiredSettings = { ...current, krill: withKrillConf(current.krill, conf) };
  const secrets = conf?.secrets ?? null;
  if (isSameJson(desiredSettings.krill, current.krill) && secrets === null) return null;
  const name = paths.configuration;
  const formerText = await readAppliedText(current, machine);
  const applied = parseConfiguration({ file: { name, text: formerText } });
  const defaults = { ...applied, krill: withKrillConf(applied.krill, conf) };
  const text = configurationText(parseConfiguration({ file: null, defaults }), formerText);
  return {
    desired: async (): Promise<Desired> => ({
      ...(await currentCluster(machine, (latest) => {
        if (isSameJson(latest.krill, current.krill))
          return withoutStop({ ...latest, krill: desiredSettings.krill });
        throw new UserError("another command has changed Krill's settings meanwhile", {
          hint: 'nothing was changed; run the restore again',
        });
      })),
      configuration: new Secret(text),
      ...(secrets !== null && { krillSecrets: new Secret(secrets) }),
    }),
    /** For a rollback. */
    former: async (): Promise<Desired> => ({
      ...(await currentCluster(machine, (latest) =>
        withoutStop({ ...latest, krill: current.krill }),
      )),
      configuration: new Secret(formerText),
    }),
  };
}
