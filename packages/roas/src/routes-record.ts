import { field, type RecordOf, recordOf } from '@krillmanager/core';

/** An announcement in BGP. */
export interface Route {
  readonly asn: number;
  readonly prefix: string;
}

export const routeText = ({ asn, prefix }: Route): string => `${prefix} from AS${asn}`;

/** The last check, on the volume. */
export type RoutesRecord = RecordOf<typeof routesSchema>;
export const routesSchema = recordOf(() => ({
  atMs: field.number,
  /** The own routes that a CA's ROAs make invalid, also the ignored ones. */
  invalid: field.list({ ca: field.text, asn: field.number, prefix: field.text }),
  /** A null `ca` means all CAs. */
  notChecked: field.list({ ca: field.textOrNull, why: field.text }),
}));

export type RoutesCheck = Omit<RoutesRecord, 'atMs'>;
