import type { Listing } from './brick-files.ts';

/** Data of a Krill, unpacked on this server's disk. */
export interface UnpackedData {
  /** Krill's data directory. */
  readonly data: string;
  /** The directory with a test bed's trust anchor. It may be missing. */
  readonly trustAnchor: string;
  /** When it was current, milliseconds since the epoch. */
  readonly madeAtMs: number;
  /** A directory with the secrets that it brings along, at their paths on the volume. */
  readonly secrets?: string;
}

/** What steps need to know of Krill's files on the volume. The package krill-data has their format. */
export interface KrillData {
  /** The names of the tasks by which Krill is about to publish. */
  publishingTasks(nowMs: number): Promise<readonly string[]>;
  /** The URIs in Krill's own repository. @throws if its data is damaged */
  publishedObjects(): Promise<ReadonlySet<string>>;
  /**
   * Copies data to `onVolume.krillRestored`, while Krill runs. It gets another session and higher
   * manifest numbers, so that relying parties take it. A failure leaves nothing on the volume.
   * `issuedBeforeMs` is a duration: Krill renews a manifest this long before it expires.
   */
  stage(
    from: UnpackedData,
    times: { readonly nowMs: number; readonly issuedBeforeMs: number },
    progress: (copied: number, of: number, phase?: 'comparing' | 'linking') => void,
  ): Promise<void>;
  /** Marks the staged manifests that Krill has replaced since then. Call it when Krill has stopped. */
  outdateChanged(sinceMs: number): Promise<void>;
  /** Gives data that was moved aside higher manifest numbers than Krill's. Call it when Krill has stopped. */
  raiseFormer(
    former: string,
    times: { readonly nowMs: number; readonly issuedBeforeMs: number },
  ): Promise<void>;
  /** A file of `from.secrets`; null if there is none. */
  readSecret(from: UnpackedData, path: string): Promise<string | null>;
  /** The version of the Krill that has written the data on the volume; null if it is unknown. */
  version(): Promise<string | null>;
  putTrustAnchor(from: UnpackedData): Promise<void>;
}

/** The two locks on the volume that a running Krill needs. While a command holds them, no Krill starts. */
export interface KrillLocks {
  /** @throws if the locks may be lost */
  requireHeld(): void;
  release(): Promise<void>;
}

/** Lets restored data share files with Krill's current data. Paths are below the data directory. */
export interface SharedFiles {
  /** The current files that are equal on all bricks. @throws unless all bricks are complete, and answer */
  readonly list: () => Promise<Listing>;
  /** Links files into the restored data, where their directories must exist. @returns the paths that are linked */
  readonly link: (files: Listing) => Promise<ReadonlySet<string>>;
  /** Removes the files of the restored data, also after `link` has failed. */
  readonly unlink: () => Promise<void>;
}
