import { field, recordOf } from '@krillmanager/core';

/** An announcement in BGP. */
export interface Route {
  readonly asn: number;
  readonly prefix: string;
}

export const routeText = ({ asn, prefix }: Route): string => `${prefix} from AS${asn}`;

export interface RoutesCheck {
  /** The own routes that a CA's ROAs make invalid, also the ignored ones. */
  readonly invalid: readonly (Route & { readonly ca: string })[];
  /** A null `ca` means all CAs. */
  readonly notChecked: readonly { readonly ca: string | null; readonly why: string }[];
}

/** The last check, on the volume. */
export interface RoutesRecord extends RoutesCheck {
  readonly atMs: number;
}

export const routesSchema = recordOf<RoutesRecord>(() => ({
  atMs: field.number,
  invalid: field.list({ ca: field.text, asn: field.number, prefix: field.text }),
  notChecked: field.list({ ca: field.textOrNull, why: field.text }),
}));
