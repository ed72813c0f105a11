import {
  canonicalJson,
  decodeText,
  onVolume,
  openSettings,
  parseConfiguration,
  paths,
  readJson,
  rootOnly,
  type ServiceSettings,
  serviceSettings,
  servicesOf,
  type VolumeFiles,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { readAppliedText } from './applied-text.ts';
import { type Draft, saveConfiguration } from './draft.ts';
import { presentSettings } from './present-settings.ts';

type Files = Pick<VolumeFiles, 'read' | 'write'>;

const isSame = (one: ServiceSettings, other: ServiceSettings): boolean =>
  canonicalJson(one) === canonicalJson(other);

/** Settings that `edit` has replaced. The files of other servers may still have them. */
async function readReplaced(files: Files): Promise<readonly ServiceSettings[]> {
  const stored = (await readJson<readonly object[]>(files, onVolume.replacedSettings)) ?? [];
  return stored.map((each) => servicesOf(openSettings(each)));
}

const mostReplaced = 50;

/** @param before what `edit` has replaced; null after `init`, which applies what a file says */
export async function recordReplaced(
  files: Files,
  before: ServiceSettings | null,
  now: ServiceSettings,
): Promise<void> {
  const known = await readReplaced(files);
  const others = known.filter((each) => !isSame(each, now) && !(before && isSame(each, before)));
  const replaced = before === null || isSame(before, now) ? others : [...others, before];
  if (canonicalJson(replaced) === canonicalJson(known)) return;
  const text = JSON.stringify(replaced.slice(-mostReplaced));
  await files.write(onVolume.replacedSettings, text, rootOnly);
}

/**
 * The applied configuration, if this server's file is older: `edit` on another server has replaced
 * its settings. Without this, the next `init` here would undo the edit.
 */
export async function newerThanFile({ machine, say }: Context): Promise<Draft | undefined> {
  const name = paths.configuration;
  const file = await machine.readFile(name).then(decodeText, () => null);
  if (file === null) return undefined;
  const { settings, readable } = await presentSettings(machine);
  if (settings === null || !readable) return undefined;
  if (!isReplaced(file, servicesOf(settings), await readReplaced(machine.files))) return undefined;
  const text = await readAppliedText(settings, machine);
  say(`! "krillmanager edit" on another server has replaced the configuration in ${name}`);
  say(`  The new one is used. To go back to the file: krillmanager init --config=${name}`);
  const accept = async (): Promise<void> =>
    void (await saveConfiguration(machine.local, { name, text }));
  return { name, text, applied: parseConfiguration({ file: { name, text } }), accept };
}

export function isReplaced(
  text: string,
  applied: ServiceSettings,
  replaced: readonly ServiceSettings[],
): boolean {
  try {
    const written = serviceSettings(parseConfiguration({ file: { name: 'the file', text } }));
    return !isSame(written, applied) && replaced.some((each) => isSame(each, written));
  } catch {
    // `init` reports its faults.
    return false;
  }
}
