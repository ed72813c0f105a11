import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** Written to the volume for a server that has to get another release. Its agent reads it. */
export type ReleaseOrder = RecordOf<typeof releaseOrderSchema>;
const orderFields = () => ({
  /** Unique for each order, so a change that failed can be ordered again. */
  id: field.text,
  /** The order is void on a server with another release, e.g. after an installation by hand. */
  from: field.text,
  to: field.text,
  /** Of the archive on the volume. Null: the server still has this release. */
  sha256: field.textOrNull,
});
export const releaseOrderSchema = recordOf(orderFields);

/** The server's own record of the last order that it followed. */
export type ReleaseChange = RecordOf<typeof releaseChangeSchema>;
export const releaseChangeSchema = recordOf(() => ({
  ...orderFields(),
  /** `returning`: the new release does not work here, and the one before is installed again. */
  state: field.word<'trying' | 'returning' | 'done' | 'returned'>(),
  /** Why the new release does not work here. */
  problem: field.orUnknown(field.text),
}));

export const isUnderWay = ({ state }: ReleaseChange): boolean =>
  state === 'trying' || state === 'returning';

/** How the release came to a server. */
export type Installation = RecordOf<typeof installationSchema>;
export const installationSchema = recordOf(() => ({
  /** With a package, apt owns the files. */
  by: field.word<'package' | 'archive'>(),
  /** The release before the present one, if the server still has it. */
  previous: field.textOrNull,
  change: field.record(releaseChangeSchema).optional(),
}));

/** Whether the server came to this release by a rollback from the one that it keeps. */
export function isRollbackTo(release: string, installation: Installation | undefined): boolean {
  const { previous, change } = installation ?? {};
  return change?.sha256 === null && change.to === release && change.from === previous;
}
