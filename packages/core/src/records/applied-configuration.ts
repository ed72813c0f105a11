import { isSameJson } from '../base/canonical-json.ts';
import { onVolume } from '../config/paths.ts';
import { openSettings, servicesOf } from '../config/service-settings.ts';
import type { ServiceSettings } from '../config/settings.ts';
import type { VolumeFiles } from '../ports/files.ts';
import { rootOnly } from '../ports/files.ts';
import { readRecord } from './read-record.ts';
import { replacedSettingsSchema } from './stored-records.ts';

type Files = Pick<VolumeFiles, 'read' | 'write'>;

/** Keeps the applied file for `edit` on any manager. Its comments may be secret. */
export async function keepAppliedText(text: string, files: VolumeFiles): Promise<void> {
  if ((await files.read(onVolume.configuration)) === text) return;
  await files.write(onVolume.configuration, text, rootOnly);
}

/** Settings that `edit` has replaced. The files of other servers may still have them. */
export async function readReplaced(files: Files): Promise<readonly ServiceSettings[]> {
  const stored = (await readRecord(files, onVolume.replacedSettings, replacedSettingsSchema)) ?? [];
  return stored.map((each) => servicesOf(openSettings(each)));
}

const maxReplaced = 50;

/**
 * The history of replaced settings after `now` is applied; null if it does not change. `init` uses that history to
 * recognise an outdated configuration file.
 * @param before the settings that `edit` has replaced; null after `init`, which applies what a file says
 */
export function nextReplaced(
  known: readonly ServiceSettings[],
  before: ServiceSettings | null,
  now: ServiceSettings,
): readonly ServiceSettings[] | null {
  const others = known.filter((each) => !isSameJson(each, now) && !isSameJson(each, before));
  const replaced = before === null || isSameJson(before, now) ? others : [...others, before];
  return isSameJson(replaced, known) ? null : replaced.slice(-maxReplaced);
}

export async function recordReplaced(
  files: Files,
  before: ServiceSettings | null,
  now: ServiceSettings,
): Promise<void> {
  const replaced = nextReplaced(await readReplaced(files), before, now);
  if (replaced !== null)
    await files.write(onVolume.replacedSettings, JSON.stringify(replaced), rootOnly);
}
