import type { Clock } from '@krillmanager/core';
import type { ApplyTarget, Resolve, RoaSource } from '@krillmanager/roas/ports';
import type { Dialogue } from '../run/dialogue.ts';
import type { Stream } from '../run/machine.ts';

/** What the commands for ROAs and ASPAs get. They also run where no release is installed. */
export interface RoaContext extends Dialogue {
  readonly stderr: Stream;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  readonly resolve: Resolve;
  /** Null if only the client is installed. */
  readonly node: NodeAccess | null;
}

interface NodeAccess {
  /** Whether root runs the command, on a node of a cluster. */
  readonly isUsable: () => Promise<boolean>;
  /** @param name the command @throws UserError without root, or on a mirror */
  readonly open: (name: string) => KrillAccess;
}

export interface KrillAccess {
  readonly read: <T>(work: (source: RoaSource) => Promise<T>) => Promise<T>;
  readonly change: <T>(
    work: (target: ApplyTarget) => Promise<T>,
    mode: { readonly isDryRun: boolean },
  ) => Promise<T>;
}

export interface BusyContext extends RoaContext {
  /** Shows on a terminal what the command does now, until it prints its result or asks. */
  readonly busy: (what: string) => void;
}
