import type { Fault } from '../faults/fault.ts';
import type { FaultCode } from '../faults/fault-codes.ts';
import type { ShutOut } from '../status/node-status.ts';

const codes = [
  'disk-stalls',
  'brick-hangs',
  'link-fails',
  'node-unresponsive',
  'node-flaps',
  'node-shut-out',
] satisfies FaultCode[];

/** The text of these faults names their nodes, because other nodes report them, too. */
export const namesItsNodes = ({ code }: Pick<Fault, 'code'>): boolean =>
  codes.some((each) => each === code);

export const subjectOf = ({ kind, nodes }: ShutOut): string =>
  ({
    node: nodes.join(),
    brick: `the brick on ${nodes.join()}`,
    link: `the link between ${nodes.join(' and ')}`,
  })[kind];
