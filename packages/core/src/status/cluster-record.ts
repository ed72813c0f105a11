import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** The sentinel. It distinguishes this cluster's volume from any other directory. */
export type ClusterRecord = RecordOf<typeof clusterSchema>;
export const clusterSchema = recordOf(() => ({
  id: field.text,
  /** Increases when a cluster is recovered without its old quorum. */
  epoch: field.number,
}));
