/** What the temporary containers of Krill share with the code that starts them. */

/**
 * `onVolume.trialSigners` as the container of a trial sees it. The image must not have this
 * directory, because a tmpfs over it would take its mode.
 */
export const keptSigners = '/kept-signers';

export interface DryRun {
  /** Why this data cannot work; null if it does. */
  readonly refusal: string | null;
  /** CAs that do not publish. That can be fixed in a running Krill, and there may be no other backup. */
  readonly warnings: readonly string[];
  /** If the dry run has also tested changes: the CA to which it added a ROA; null if no CA can sign one. */
  readonly withRoa?: string | null;
}

/** As the container of a dry run sees these paths. */
export const dryRunPaths = {
  data: '/var/krill/data',
  trustAnchor: '/var/krill/ta',
  work: '/tmp',
};
