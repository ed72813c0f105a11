import {
  type ClusterSettings,
  type Configuration,
  decodeText,
  paths,
  serviceSettings,
  servicesOf,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { changedKeys } from '@krillmanager/plan';
import { parseIfValid } from '../configuration/applied-text.ts';
import type { CommandMachine } from '../run/machine.ts';

export interface ConfigurationDrift {
  readonly file: string;
  /** The keys that differ. Null: the file is not valid. */
  readonly keys: readonly string[] | null;
}

/** How this server's file differs from the applied settings; null if it does not or is unknown. */
export async function configurationDrift({
  readFile,
  local,
}: CommandMachine): Promise<ConfigurationDrift | null> {
  const file = paths.configuration;
  // Only root can read both, and most nodes have no file.
  const text = await readFile(file).then(decodeText, () => null);
  const localState = await localStore(local)
    .load()
    .catch(() => null);
  const applied = localState?.settings ?? null;
  if (text === null || applied === null) return null;
  const keys = driftedKeys(parseIfValid(text), applied);
  return keys?.length === 0 ? null : { file, keys };
}

/** The keys that differ from the applied settings; null without a valid configuration. */
export function driftedKeys(
  configuration: Configuration | null,
  applied: ClusterSettings,
): readonly string[] | null {
  if (configuration === null) return null;
  return changedKeys(
    { ...servicesOf(applied), nodes: applied.nodes },
    { ...serviceSettings(configuration), nodes: configuration.nodes ?? applied.nodes },
  ).map(({ key }) => key);
}
