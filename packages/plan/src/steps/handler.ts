/** How a kind of step is described, confirmed and executed. */

import type { Ip, Ports } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';

export interface StepContext {
  /** The adapters to Docker, GlusterFS, the volume, the agents and this server. */
  readonly ports: StepPorts;
  readonly desired: Desired;
  /** The join secret of each waiting server, from the plan's observation. */
  readonly joinSecrets?: Observed['joinSecrets'];
  /** Shows a line to the operator if it differs from the last one. */
  readonly progress: (what: string | undefined) => void;
  /** Reports a failure that does not end the plan. */
  readonly warn?: (what: string) => void;
}

export interface Handler<S, Kind = string> {
  /** One line in the imperative, which --dry-run prints. */
  readonly describe: (step: S) => string;
  readonly apply: (step: S, context: StepContext) => Promise<void>;
  /** The step runs at the same time as preceding steps of these kinds. */
  readonly concurrentWith?: readonly Kind[];
  readonly ask?: Ask;
}

/** A confirmation prompt. It is shown once, even if several steps of a plan need it. */
export interface Question {
  readonly title: string;
  /** What the operator has to type. */
  readonly word: string;
}

/** Builds the prompt. `nodes` are the nodes that the plan's destructive steps name. */
export type Ask = (nodes: readonly Ip[]) => Question;

type AskIfDestructive<S> = 'destructive' extends keyof S ? { readonly ask: Ask } : object;

/**
 * A missing handler is a compile error. So is a destructive step without its question.
 * `Beside` are further kinds of steps that `concurrentWith` may name.
 */
export type Handlers<S extends { readonly kind: string }, Beside = never> = {
  readonly [K in S['kind']]: Handler<Extract<S, { readonly kind: K }>, S['kind'] | Beside> &
    AskIfDestructive<Extract<S, { readonly kind: K }>>;
};

/** The ports that only steps use. */
export interface StepPorts extends Ports {
  /** Calls a route that an agent has only for root. @throws Error if it does not answer */
  readonly askControl: (node: Ip, path: string) => Promise<unknown>;
  /** Saves the ROAs that this data is about to replace. It never throws. */
  readonly saveRoas: (restored: string, log: (line: string) => void) => Promise<void>;
  /** Writes the operator's files on this server. */
  readonly saveConfiguration: (
    desired: Pick<Desired, 'configuration' | 'krillSecrets'>,
  ) => Promise<void>;
}
