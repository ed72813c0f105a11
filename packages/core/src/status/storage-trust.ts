import type { Ip } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** Self-signed certificates (PEM) of each node. A node has two while it changes its key. */
export type NodeCertificateList = Readonly<Record<Ip, readonly string[]>>;

/** The certificates that a node's GlusterFS accepts. No TLS CA is involved: only this list counts (docs/adr/0011). */
export type StorageTrust = RecordOf<typeof trustSchema>;
export const trustSchema = recordOf(() => ({
  /** Of two lists, the one with the higher serial counts. */
  serial: field.number,
  /** False for a server that joins a cluster without TLS. */
  tls: field.flag,
  certificates: field.map(field.texts),
  /** The id of a key rollover. While it is set, each node creates a new key, and answers with a `KeyOffer`. */
  renewal: field.text.optional(),
}));

/** A node's next certificate. It comes over the volume, which only nodes can write. */
export type KeyOffer = RecordOf<typeof keyOfferSchema>;
export const keyOfferSchema = recordOf(() => ({ renewal: field.text, certificate: field.text }));

export const newerTrust = (
  one: StorageTrust | null = null,
  other: StorageTrust | null = null,
): StorageTrust | null => ((other?.serial ?? -1) > (one?.serial ?? -1) ? other : one);
