import type { ClusterSettings, FaultCode } from '@krillmanager/core';

interface Remedy {
  /** The next action for the operator. */
  readonly todo: string;
  /** An initialisation died and cannot continue. */
  readonly startOver?: boolean;
  /** The settings that are the cause. The refusal ends when they change. */
  readonly settings?: ClusterSettings;
}

/** Why Krill must not start, in words for the operator. It applies until the cause is removed. */
export class StartRefusal extends Error {
  readonly faultCode: FaultCode;
  readonly todo: string;
  readonly startOver: boolean;
  readonly settings: ClusterSettings | undefined;

  constructor(
    faultCode: FaultCode,
    because: string,
    { todo, startOver = false, settings }: Remedy,
  ) {
    super(because);
    this.faultCode = faultCode;
    this.todo = todo;
    this.startOver = startOver;
    this.settings = settings;
  }
}

/** A cause that only a start of Krill shows. The next container tries again. */
export class RefusalAfterStart extends StartRefusal {}
