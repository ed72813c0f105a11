import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { pauseSchema } from '../events/pause.ts';
import { clusterSchema } from './cluster-record.ts';
import { versionSchema } from './repository-version.ts';

/** What an agent reports to the others at `/heartbeats`. A former member gets only `cluster`. */
export type PeerReport = RecordOf<typeof peerReportSchema>;
export const peerReportSchema = recordOf(() => ({
  cluster: field.record(clusterSchema).nullish(),
  serves: field.record(versionSchema).nullish(),
  hostname: field.orUnknown(field.text),
  /** The floating addresses that it holds. */
  floating: field.texts.optional(),
  /** The name of its marker, while its krillsync is at the barrier. */
  barrierName: field.text.optional(),
  pause: field.record(pauseSchema).nullish(),
  /** Krill has answered since this node's boot. */
  hasSeenKrill: field.flag.optional().catch(false),
  /** It has stayed up, but has lost the volume for so long that it counts as booted. */
  hasLostKrill: field.flag.optional().catch(true),
  /** It has found a reverted brick, and has not seen Krill since. */
  hasFoundRevert: field.flag.optional().catch(true),
  /**
   * The time at which this agent saw Krill, plus the monotonic time since. After a revert with memory
   * it stays behind, even if the clock is corrected.
   */
  witnessClockMs: field.orUnknown(field.number),
}));

/** The part of a status that says who is in the cluster. A former member gets only this. */
export type Membership = RecordOf<typeof membershipSchema>;
export const membershipSchema = recordOf(() => ({
  cluster: field.record(clusterSchema).nullable(),
  nodes: field.ips,
  nodesReadAgoMs: field.number.optional(),
}));

/** The certificate that NGINX presents, and its key, as PEM. A secret. */
export type ServerPair = RecordOf<typeof serverPairSchema>;
export const serverPairSchema = recordOf(() => ({ certificate: field.text, key: field.text }));

/** What a node's own NGINX and rsyncd have just answered to its agent. */
export type ServingReport = RecordOf<typeof servingReportSchema>;
export const servingReportSchema = recordOf(() => ({
  /** It can take the clients of a node that steps aside. */
  isSubstitute: field.flag,
  version: field.record(versionSchema).nullable(),
}));
