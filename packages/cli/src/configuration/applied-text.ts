import {
  type ClusterSettings,
  type Configuration,
  configurationText,
  type Ip,
  onVolume,
  parseConfiguration,
  servicesOf,
} from '@krillmanager/core';
import type { Machine } from '@krillmanager/machine/machine';

/** The applied configuration, with the comments of its file if the volume has it. */
export const readAppliedText = async (
  settings: ClusterSettings,
  { files }: Pick<Machine, 'files'>,
): Promise<string> =>
  appliedText(settings, await files.read(onVolume.configuration).catch(() => null));

/**
 * The applied configuration as a file for people.
 * @param lastAppliedFile the file that was last applied. Flags, variables, `--slave-ips` or an older
 * release may have changed the settings since, so only its comments and its own keys count.
 */
export function appliedText(settings: ClusterSettings, lastAppliedFile: string | null): string {
  const file = lastAppliedFile === null ? null : parseIfValid(lastAppliedFile);
  const { nodes, krill } = file ?? {};
  const token = krill?.adminTokenFile;
  const defaults = {
    ...servicesOf(settings),
    krill: { ...settings.krill, ...(token && { adminTokenFile: token }) },
    ...(nodes && { nodes: isSame(nodes, settings.nodes) ? nodes : settings.nodes }),
  };
  return configurationText(parseConfiguration({ file: null, defaults }), file && lastAppliedFile);
}

const isSame = (some: readonly Ip[], others: readonly Ip[]): boolean =>
  some.toSorted().join() === others.toSorted().join();

/** Null if the text is invalid, as when another release wrote it with keys that this one does not know. */
export function parseIfValid(text: string): Configuration | null {
  try {
    return parseConfiguration({ file: { name: 'the configuration', text } });
  } catch {
    return null;
  }
}
