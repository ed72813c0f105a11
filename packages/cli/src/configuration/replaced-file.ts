import {
  decodeText,
  isSameJson,
  parseConfiguration,
  paths,
  readReplaced,
  type ServiceSettings,
  serviceSettings,
  servicesOf,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { parseIfValid, readAppliedText } from './applied-text.ts';
import { currentSettings } from './current-settings.ts';
import { type Draft, saveConfiguration } from './draft.ts';

/**
 * The applied configuration, if this server's file is older: `edit` on another server has replaced
 * its settings. Without this, the next `init` here would undo the edit.
 */
export async function newerThanFile({ machine, log }: Context): Promise<Draft | undefined> {
  const name = paths.configuration;
  const file = await machine.readFile(name).then(decodeText, () => null);
  if (file === null) return undefined;
  const { settings, readable } = await currentSettings(machine);
  if (settings === null || !readable) return undefined;
  if (!isReplaced(file, servicesOf(settings), await readReplaced(machine.files))) return undefined;
  const text = await readAppliedText(settings, machine);
  log(`! "krillmanager edit" on another server has replaced the configuration in ${name}`);
  log(`  The new one is used. To go back to the file: krillmanager init --config=${name}`);
  const accept = async (): Promise<void> =>
    void (await saveConfiguration(machine.local, { name, text }));
  return { name, text, applied: parseConfiguration({ file: { name, text } }), accept };
}

export function isReplaced(
  text: string,
  applied: ServiceSettings,
  replaced: readonly ServiceSettings[],
): boolean {
  const configuration = parseIfValid(text);
  // `init` reports its faults.
  if (configuration === null) return false;
  const written = serviceSettings(configuration);
  return !isSameJson(written, applied) && replaced.some((each) => isSameJson(each, written));
}
