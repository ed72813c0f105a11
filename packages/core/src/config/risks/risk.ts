/** A setting that Krill or NGINX accepts, but that does not do what its author expects. */
export interface Risk {
  /** What goes wrong. This text also identifies the risk, to tell a new one from one in the applied settings. */
  readonly what: string;
  readonly remedy: string;
  /** The operator may mean it, so it is never refused. */
  readonly isWarning?: true;
}

export const describeRisk = ({ what, remedy }: Risk): string => `${what}: ${remedy}`;
