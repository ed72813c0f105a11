import { field, recordOf } from '../base/record-schema.ts';

/** The sentinel. It distinguishes this cluster's volume from any other directory. */
export interface ClusterRecord {
  readonly id: string;
  /** Increases when a cluster is recovered without its old quorum. */
  readonly epoch: number;
}

export const clusterSchema = recordOf<ClusterRecord>(() => ({
  id: field.text,
  epoch: field.number,
}));
