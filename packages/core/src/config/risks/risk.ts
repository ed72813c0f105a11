/** A setting that Krill or NGINX accepts, but that does not do what its author expects. */
export interface Risk {
  /** It also tells a new risk from one that is applied already. */
  readonly what: string;
  readonly remedy: string;
  /** The operator may mean it, so it is never refused. */
  readonly isWarning?: true;
}

export const describeRisk = ({ what, remedy }: Risk): string => `${what}: ${remedy}`;
