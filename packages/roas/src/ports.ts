import type { Clock, Ports } from '@krillmanager/core';
import type { CaInfo, KrillApi, PayloadOrder } from '@krillmanager/krill-api';
import type { CaAspa } from './aspa.ts';
import type { RoaStep, RowRemedies } from './plan-roas.ts';
import type { Roa } from './roa.ts';
import type { HoldRule, Served, WantedPayloads } from './served-payloads.ts';

export type Resolve = (name: string) => Promise<readonly string[]>;

export interface RoaPorts extends Pick<Ports, 'agents' | 'clock' | 'files' | 'krillData'> {
  readonly network: { readonly resolve: Resolve };
  /** Krill's API and data directory, and the RRDP directory that this node serves. */
  readonly roaSources: () => {
    readonly api: KrillApi;
    readonly data: () => Promise<string>;
    /** Krill's data directory in this node's brick, if that is complete. It may lack the latest changes. */
    readonly copy: () => Promise<string>;
    readonly served: () => Promise<string>;
  };
}

/** A command in Krill's history that has changed ROAs or ASPAs. */
export interface PayloadCommand {
  readonly actor: string;
  readonly atMs: number;
  readonly version: number;
  readonly order: PayloadOrder;
}

/** What is configured in Krill: read from its files, or asked from its API. */
export interface RoaSource {
  readonly cas: () => Promise<readonly string[]>;
  readonly roas: (ca: string) => Promise<readonly Roa[]>;
  readonly aspas: (ca: string) => Promise<readonly CaAspa[]>;
  /** Oldest first. */
  readonly commands: (ca: string) => Promise<readonly PayloadCommand[]>;
}

/** The Krill that `apply` changes: that of this node, or the one behind --server. */
export interface ApplyTarget extends Pick<RoaSource, 'roas' | 'aspas'> {
  readonly api: KrillApi;
  readonly clock: Clock;
  /** Who runs the command, if Krill cannot know that from the login. */
  readonly author?: string;
  readonly hold: HoldRule;
  /** The most that Krill takes in one call, if that is known. */
  readonly maxCallBytes?: number;
  readonly comparesWithBgp: boolean;
  /** Routes in BGP that may become invalid without a consent. */
  readonly ignoredRoutes: readonly string[];
  readonly remedies: Remedies;
  /** @throws UserError if the CA could no longer be read once it has these ROAs */
  readonly requireReadable?: (ca: string, roas: readonly Roa[]) => void;
  /** What relying parties get from Krill's own repository. */
  readonly readServed: (cas: ReadonlyMap<string, CaInfo>) => Promise<Served>;
  /** @param steps those of the CAs that publish in Krill's own repository */
  readonly warnOfOwnAddresses: (steps: readonly RoaStep[]) => Promise<readonly string[]>;
  /** Printed before a removal so large that the nodes will hold it back, if this client cannot accept a hold. */
  readonly holdWarning?: string;
  readonly beforeChange?: () => Promise<void>;
  /** Waits until the repository serves the file. @throws UserError (exit 5) */
  readonly awaitServed: (
    wanted: WantedPayloads,
    expectation: Expectation,
    progress: (line: string) => void,
  ) => Promise<void>;
  /** @param elsewhere the CAs that publish in another repository */
  readonly describeServed: (noun: string, elsewhere: readonly string[]) => string;
}

interface Expectation {
  /** The payloads whose removal the operator has confirmed. */
  readonly surplus: ReadonlySet<string>;
  readonly isLarge: boolean;
  /** @throws UserError if Krill no longer equals the file, so that the repository never will */
  readonly requireUnchanged: () => Promise<void>;
}

export interface Progress {
  /** A line that stays. */
  readonly log: (line: string) => void;
  /** Shows on a terminal what the command does now. */
  readonly busy: (what: string) => void;
}

/** What to do next. Only a node has `krillc`. */
interface Remedies extends RowRemedies {
  readonly silentKrill: string;
  readonly unappliedAspa: (ca: string, aspa: string) => string;
}
