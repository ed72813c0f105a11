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
  /** Its krillsync's marker at the barrier, where the nodes wait for each other before they show a new serial. */
  barrierName: field.text.optional(),
  pause: field.record(pauseSchema).nullish(),
  /** Krill has answered since this node's boot. */
  hasSeenKrill: field.flag.optional().catch(false),
  /** The node has lacked the volume for so long that it counts as rebooted: it cannot rule out a revert of the data. */
  hasLostKrill: field.flag.optional().catch(true),
  /** The node has found a brick that was reverted to a snapshot, and has not seen Krill since. */
  hasFoundRevert: field.flag.optional().catch(true),
  /**
   * The time at which this agent saw Krill, plus the monotonic time since. If the VM is reverted to a
   * snapshot with its memory, this value stays behind, even after the clock is corrected.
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
  /** This node can take the clients of an outdated node, which then refuses them ("steps aside"). */
  isSubstitute: field.flag,
  version: field.record(versionSchema).nullable(),
}));
