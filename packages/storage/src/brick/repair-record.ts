/** What the repairs have decided while a brick was absent. Each running brick stores it on its own disk. */
import { join } from 'node:path';
import { field, type RecordOf, recordOf } from '@krillmanager/core';
import { metaDirOf } from './brick-layout.ts';

export type RepairRecord = RecordOf<typeof repairRecordSchema>;
export const repairRecordSchema = recordOf(() => ({
  /** The GFIDs that an unfinished repair removes. The next repair needs no other evidence for that. */
  droppedGfids: field.texts,
  /** The operator's choice changes Krill's data, and is not finished. */
  isReissueDue: field.flag,
  /** When the running bricks were last found equal, so that each had all accepted changes. */
  agreement: field
    .object({
      atMs: field.number,
      /** For each brick that ran, its own stamps for those that were absent (docs/adr/0035). */
      stamps: field.map(field.map(field.number)),
    })
    .nullable(),
}));

export type Agreement = NonNullable<RepairRecord['agreement']>;

export const noRepairRecord: RepairRecord = {
  droppedGfids: [],
  isReissueDue: false,
  agreement: null,
};

export const repairRecordFileOf = (brick: string): string =>
  join(metaDirOf(brick), 'krillmanager-repair.json');
