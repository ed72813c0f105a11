import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { FaultCode } from './fault-codes.ts';

/** A problem as a value. Agents and supervisors of other releases read and write it, too. */
export type Fault = RecordOf<typeof faultSchema>;
export const faultSchema = recordOf(() => ({
  /** A {@link FaultCode}, or a code of a later release. */
  code: field.text,
  /** What is wrong. It has no full stop at its end, and nor has `todo`. */
  what: field.text,
  todo: field.text,
  /** The nodes that have it, if other nodes report it, too. */
  about: field.ips.optional(),
}));

export const fault = (code: FaultCode, what: string, remedy: string): Fault => ({
  code,
  what,
  todo: remedy,
});

/** A problem of which only the text is known. */
export const otherFault = (text: string): Fault =>
  fault('other', text, 'see "krillmanager logs agent" and "krillmanager logs krill"');

/** The text of a fault, as in `problems`. The remedy of `other` says nothing new. */
export const describeFault = ({ code, what, todo: remedy }: Fault): string =>
  code === 'other' ? what : `${what}; ${remedy}`;
