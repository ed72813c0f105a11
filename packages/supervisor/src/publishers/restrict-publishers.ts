import { nameMaxLength, objectMaxBytes, objectMinBytes } from '@krillmanager/core/validator-limits';
import type { KrillApi, RejectedObject, RepositoryStats } from '@krillmanager/krill-api';

/** Krill refuses each message of this publisher that has an object beyond the limits. */
export interface Restriction {
  /** The object for which Krill refused the publisher's last message, if it did. */
  readonly refusal: RejectedObject | undefined;
  /** When the first of its manifests expires. Infinity if it has none. */
  readonly expiryMs: number;
}

/** Restricts these publishers, and no others. Krill forgets the restrictions when it exits. */
export async function restrictPublishers(
  api: KrillApi,
  publishers: readonly string[],
  stats: RepositoryStats,
  maxUriLength: number,
): Promise<ReadonlyMap<string, Restriction>> {
  const refusals = await api.limitObjects({
    publishers,
    min_bytes: objectMinBytes,
    max_bytes: objectMaxBytes,
    max_uri_length: maxUriLength,
    max_name_length: nameMaxLength,
  });
  return new Map(
    publishers.map((publisher) => {
      const expiryMs = (stats.publishers[publisher]?.manifests ?? []).reduce(
        (first, { next_update }) => Math.min(first, Date.parse(next_update)),
        Infinity,
      );
      return [publisher, { refusal: refusals.get(publisher), expiryMs }];
    }),
  );
}
