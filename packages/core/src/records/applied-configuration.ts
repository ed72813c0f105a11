import { contentHash } from '../base/canonical-json.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { onVolume } from '../config/paths.ts';
import { openSettings, servicesOf } from '../config/service-settings.ts';
import type { ClusterSettings, ServiceSettings } from '../config/settings.ts';
import type { VolumeFiles } from '../ports/files.ts';
import { rootOnly } from '../ports/files.ts';
import { loadRecord, readRecord } from './read-record.ts';
import { replacedSettingsSchema } from './stored-records.ts';

type Files = Pick<VolumeFiles, 'read' | 'write'>;

/** Keeps the applied file for `edit` on any manager. Its comments may be secret. */
export async function keepAppliedText(text: string, files: VolumeFiles): Promise<void> {
  if ((await files.read(onVolume.configuration)) === text) return;
  await files.write(onVolume.configuration, text, rootOnly);
}

/** When the settings last changed. A configuration file that nobody has touched since then is outdated. */
export type LastChange = RecordOf<typeof lastChangeSchema>;
const lastChangeSchema = recordOf(() => ({ atMs: field.number, settingsHash: field.text }));

/** Of all that a configuration file can say. So a drain or a restart is no change. */
export const settingsHashOf = (settings: ClusterSettings): string =>
  contentHash([servicesOf(settings), settings.nodes.toSorted()]);

export const readLastChange = (files: Pick<Files, 'read'>): Promise<LastChange | null> =>
  loadRecord(files, onVolume.lastChange, lastChangeSchema);

export async function recordLastChange(
  files: Files,
  settings: ClusterSettings,
  atMs: number,
): Promise<void> {
  const settingsHash = settingsHashOf(settings);
  if ((await readLastChange(files))?.settingsHash === settingsHash) return;
  await files.write(onVolume.lastChange, JSON.stringify({ atMs, settingsHash }), rootOnly);
}

/** The settings that `edit` has replaced up to 2.0.0, which recorded no time. */
export async function readReplaced(files: Files): Promise<readonly ServiceSettings[]> {
  const stored = (await readRecord(files, onVolume.replacedSettings, replacedSettingsSchema)) ?? [];
  return stored.map((each) => servicesOf(openSettings(each)));
}
