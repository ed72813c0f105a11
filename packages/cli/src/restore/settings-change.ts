import {
  type ClusterSettings,
  canonicalJson,
  configurationText,
  type Desired,
  keepAppliedText,
  parseConfiguration,
  paths,
  readSettings,
  recordReplaced,
  rootOnly,
  Secret,
  servicesOf,
  UserError,
} from '@krillmanager/core';
import type { KrillConf } from '@krillmanager/krill-data';
import { readAppliedText } from '../configuration/applied-text.ts';
import { saveConfiguration } from '../configuration/draft.ts';
import type { CommandMachine } from '../run/machine.ts';
import { presentCluster } from '../run/present-cluster.ts';
import { secretsFile, withKrillConf } from './bring-settings.ts';

export const started = ({ stopped: _, ...settings }: ClusterSettings): ClusterSettings => settings;

const hasSameKrill = (one: ClusterSettings | null, other: ClusterSettings): boolean =>
  canonicalJson(one?.krill ?? null) === canonicalJson(other.krill);

/** What a krill.conf adds to a restore; null if nothing. @throws UserError if the result is invalid */
export async function settingsChange(
  machine: CommandMachine,
  present: ClusterSettings,
  conf: KrillConf | null,
) {
  const wanted = { ...present, krill: withKrillConf(present.krill, conf) };
  const secrets = conf?.secrets ?? null;
  if (hasSameKrill(wanted, present) && secrets === null) return null;
  const { files, local } = machine;
  const name = paths.configuration;
  const before = await readAppliedText(present, machine);
  const applied = parseConfiguration({ file: { name, text: before } });
  const defaults = { ...applied, krill: withKrillConf(applied.krill, conf) };
  const text = configurationText(parseConfiguration({ file: null, defaults }), before);
  let hasBegun = false;
  return {
    desired: async (): Promise<Desired> => ({
      ...(await presentCluster(machine, (now) => {
        if (hasSameKrill(now, present)) return started({ ...now, krill: wanted.krill });
        throw new UserError("another command has changed Krill's settings meanwhile", {
          hint: 'nothing was changed; run the restore again',
        });
      })),
      ...(secrets !== null && { krillSecrets: new Secret(secrets) }),
    }),
    /** Before the first step. If the command is killed, `init` then knows that its file is outdated. */
    begin: async (): Promise<void> => {
      hasBegun = true;
      await recordReplaced(files, servicesOf(present), servicesOf(wanted));
    },
    /** After the last step or a failure: the operator's files get the settings only if they stay. */
    end: async (): Promise<void> => {
      if (!hasBegun) return;
      hasBegun = false;
      if (!hasSameKrill(await readSettings(files), wanted))
        return recordReplaced(files, null, servicesOf(present));
      if (secrets !== null) await local.write(secretsFile, secrets, rootOnly);
      if ((await local.read(name)) !== null) await saveConfiguration(local, { name, text });
      await keepAppliedText(text, files);
    },
  };
}
