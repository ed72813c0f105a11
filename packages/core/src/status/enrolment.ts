/**
 * The messages by which a master and a waiting slave prove the join secret to each other
 * (docs/adr/0014). Both travel in cleartext, and carry a seal: an HMAC with that secret.
 */
import { canonicalJson } from '../base/canonical-json.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { NodeFacts } from './node-facts.ts';
import { trustSchema } from './storage-trust.ts';

/** What each member of a pool records about the others, and the identity of the lost one. */
export type PoolRecord = RecordOf<typeof poolSchema>;
const poolSchema = recordOf(() => ({
  /** The version of the pool's protocol; null if it is not recorded. */
  opVersion: field.numberOrNull,
  members: field.list({ ip: field.ip, uuid: field.text }),
}));

/** What a master asks of a slave. It can be repeated. */
export type Enrolment = RecordOf<typeof enrolmentSchema>;
export const enrolmentSchema = recordOf(() => ({
  /** The slave's address in the cluster. */
  node: field.ip,
  /** The slave opens its internal ports to these servers, and names them in /etc/hosts. */
  nodes: field.ips,
  /** Whom its GlusterFS trusts from now on. */
  trust: field.record(trustSchema).optional(),
  /** It takes the place of the lost member of this pool that had its address. */
  pool: field.record(poolSchema).optional(),
}));

export interface SealedEnrolment {
  /** An `Enrolment` as JSON. A slave parses it only if the seal is right. */
  readonly enrolment: string;
  readonly seal: string;
}

/** @param certificate the slave's, which is new each time that it begins to wait. So no old request is valid again */
export const enrolmentText = (enrolment: string, certificate: string | null = null): string =>
  canonicalJson({ purpose: 'krillmanager enrolment 1', enrolment, certificate });

type ProvenFacts = Pick<NodeFacts, 'hostname' | 'addresses' | 'clockMs' | 'storageTls'>;

/** What a slave seals in its facts. So nobody can use its proof for another address or key. */
export const proofText = ({ hostname, addresses, clockMs, storageTls }: ProvenFacts): string =>
  canonicalJson({
    purpose: 'krillmanager proof 1',
    hostname,
    addresses,
    clockMs,
    certificate: storageTls?.certificate,
  });
