/**
 * The steps for custom settings: lines that the operator adds to the configuration of NGINX, rsyncd
 * or Krill, and Krill's secrets file. `files` is the shared volume.
 *
 * A trial (`*.try`) runs the program with the new settings in a throw-away container. If it fails,
 * the plan stops, and the running services are untouched. For Krill, the settings go to the node's
 * agent in a file on the volume, `trialOrder`. It has secrets, so it is always removed afterwards.
 *
 * With an HSM, the first node's trial may create a key, which is noted in `trialSigners`. The other
 * nodes must find that key. This proves that Krill could still sign after a failover.
 */

import {
  accessOf,
  type Ip,
  type KrillTrial,
  onVolume,
  openSettings,
  paths,
  readableToAll,
  readSettings,
  rootOnly,
  usageError,
  type VolumeFiles,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Handlers, StepContext } from './handler.ts';
import { krillOnly } from './krill.ts';

export type CustomSettingsStep = Readonly<
  | { kind: 'serving.try'; service: 'nginx' | 'rsyncd' }
  // `hash` identifies the settings. It is stored for each node that passes, to skip later trials.
  | { kind: 'krill.try'; nodes: readonly Ip[]; hash: string }
  | { kind: 'krill.keepFormer' }
  | { kind: 'krill.secrets' }
>;

const configurationKeys = { nginx: ['nginx.http', 'nginx.server'], rsyncd: ['rsync.extra'] };

export const customSettingsHandlers: Handlers<CustomSettingsStep> = {
  'serving.try': {
    describe: ({ service }) =>
      `test ${configurationKeys[service].join(' and ')} in a temporary container`,
    apply: async ({ service }, { ports, desired }) => {
      const refusal = await ports.tryServing(service, desired);
      if (refusal === null) return;
      throw usageError(
        `${service} refuses your lines: ${refusal}`,
        `correct ${configurationKeys[service].join(' or ')}, and run the command again; no node has got these lines`,
      );
    },
  },
  'krill.try': {
    describe: ({ nodes }) =>
      `test Krill's settings in a temporary container on ${nodes.join(', ')}`,
    apply: async ({ nodes, hash }, context) => {
      const { files } = context.ports;
      await files.directory(onVolume.trialSigners, accessOf(onVolume.trialSigners));
      try {
        // One after the other: an HSM may lock its user after a few wrong PINs.
        for (const node of nodes) {
          await tryKrillOn(node, node === nodes[0], context);
          await files.write(onVolume.tried(node), hash, readableToAll);
        }
      } finally {
        await files.remove(onVolume.trialOrder);
      }
    },
  },
  'krill.keepFormer': {
    describe: () => "save Krill's current settings, for a rollback if it does not start",
    apply: async (_step, { ports: { files } }) => {
      const settingsWithDefaults = openSettings((await readSettings(files)) ?? {});
      const { krill, proxy, limits, defaultsVersion = 1 } = settingsWithDefaults;
      const secrets = await files.read(onVolume.krillSecrets);
      const fallback = { settings: { krill, proxy, limits, defaultsVersion }, secrets };
      await files.write(onVolume.krillFormer, JSON.stringify(fallback), rootOnly);
    },
  },
  'krill.secrets': {
    describe: () => "update Krill's secrets from krill.secretsFile",
    apply: async (_step, { ports: { files }, desired }) => {
      const text = await wantedSecrets(desired, files);
      if (text === null) await files.remove(onVolume.krillSecrets);
      else await files.write(onVolume.krillSecrets, text, krillOnly);
    },
  },
};

/** Null if no secrets file is configured. If this command has not read it, the stored secrets stay. */
const wantedSecrets = async ({ settings, krillSecrets }: Desired, files: VolumeFiles) =>
  settings.krill.secretsFile === undefined
    ? null
    : (krillSecrets?.reveal() ?? (await files.read(onVolume.krillSecrets)));

async function tryKrillOn(node: Ip, isFirst: boolean, { ports, desired, progress }: StepContext) {
  const { files } = ports;
  progress(`on ${node}`);
  const secrets = await wantedSecrets(desired, files);
  const trial: KrillTrial = { settings: desired.settings, secrets, isFirst };
  await files.write(onVolume.trialOrder, JSON.stringify(trial), rootOnly);
  const refusal = await ports.tryKrill(node, desired.self);
  if (refusal === null) return;
  // This node may use a different HSM, and have created its own key there. Forget the keys, or the
  // next trial would find one in each HSM, and wrongly pass.
  if (!isFirst) await files.remove(onVolume.trialSigners);
  throw usageError(
    `Krill does not work with your settings on ${node}: ${refusal}`,
    `correct that, and run the command again; a running Krill keeps its settings. See ${paths.release}/docs/krill-settings.md`,
  );
}
