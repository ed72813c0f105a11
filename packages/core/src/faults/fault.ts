import type { Ip } from '../base/ip.ts';
import type { FaultCode } from './fault-codes.ts';

/** A problem as a value. Agents and supervisors of other releases read and write it, too. */
export interface Fault {
  /** A {@link FaultCode}, or a code of a later release. */
  readonly code: string;
  /** What is wrong. It has no full stop at its end, and nor has `todo`. */
  readonly what: string;
  readonly todo: string;
  /** The nodes that have it, if other nodes report it, too. */
  readonly about?: readonly Ip[];
}

export const fault = (code: FaultCode, what: string, remedy: string): Fault => ({
  code,
  what,
  todo: remedy,
});

/** A problem of which only the text is known. */
export const otherFault = (text: string): Fault =>
  fault('other', text, 'see "krillmanager logs agent" and "krillmanager logs krill"');

/** The text of a fault, as in `problems`. A text of an earlier release stays as it is. */
export const describeFault = ({ code, what, todo: remedy }: Fault): string =>
  code === 'other' ? what : `${what}; ${remedy}`;
