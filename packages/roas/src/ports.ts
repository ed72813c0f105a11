import type { Ports } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';

export type Resolve = (name: string) => Promise<readonly string[]>;

export interface RoaPorts extends Pick<Ports, 'agents' | 'clock' | 'files' | 'krillData'> {
  readonly network: { readonly resolve: Resolve };
  /** Krill's API and data directory, and the RRDP directory that this node serves. */
  readonly roaSources: () => {
    readonly api: KrillApi;
    readonly data: () => Promise<string>;
    /** The same in this node's brick, if that is complete. It may lack the latest changes. */
    readonly copy: () => Promise<string>;
    readonly served: () => Promise<string>;
  };
}

export interface RoaContext {
  readonly machine: RoaPorts;
  /** Prints a line of progress. */
  readonly say: (line: string) => void;
}
