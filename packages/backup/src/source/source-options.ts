export interface SourceOptions {
  /** Never read from Krill. On a degraded volume, that can pause Krill for its full 10 s. */
  readonly isBrickOnly?: boolean;
  /** For the backup before a change of the cluster, which a gap in Krill's commands must not block. */
  readonly allowsGaps?: boolean;
}

/** The error of `isBrickOnly` without a good brick. It is a text, because a job's error loses its class. */
export const postponedMessage =
  "it waits until this node's brick is good, or no part of the cluster is degraded";
