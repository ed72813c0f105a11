import {
  field,
  loadRecord,
  onVolume,
  type RecordOf,
  readableToAll,
  recordOf,
  timeText,
  type VolumeFiles,
} from '@krillmanager/core';

/** The last `restore --dry-run` on any node. */
export type Trial = RecordOf<typeof trialSchema>;
const trialSchema = recordOf(() => ({ atMs: field.number, file: field.text, ok: field.flag }));

export const readLastTrial = (files: Pick<VolumeFiles, 'read'>): Promise<Trial | null> =>
  loadRecord(files, onVolume.lastTrial, trialSchema);

export const recordTrial = (files: Pick<VolumeFiles, 'write'>, trial: Trial): Promise<void> =>
  files.write(onVolume.lastTrial, JSON.stringify(trial), readableToAll);

export const describeTrial = (trial: Trial | null): string =>
  trial === null
    ? 'No backup was tried yet: run "krillmanager restore --dry-run FILE".'
    : `A backup was last tried on ${timeText(trial.atMs)}: ${trial.file} ${trial.ok ? 'works' : 'has failed'}.`;
