/** Invariant: a server that is in no cluster is added only after it has proved a join secret. */

import { finding, type Ip, UserError } from '@krillmanager/core';
import type { CheckNode } from './check-membership.ts';

/** A new server has not proved a join secret. On a terminal, the command then asks the operator for that secret. */
export class UnprovenSecret extends UserError {
  readonly node: Ip;

  constructor(node: Ip) {
    super(`this command lacks the join secret of ${node}`, { hint: joinSecretHint });
    this.node = node;
  }
}

export const joinSecretHint =
  '"krillmanager --slave=1 init" prints it on that server. Run "krillmanager init" on a terminal, which asks for it, or give --join-secret-file=FILE with one secret on each line';

export const checkEnrolment: CheckNode = (ip, facts, { self, joinSecrets }) => {
  const { cluster, leaving, recruit } = facts;
  // Other checks report a server of another cluster, and one that is still leaving.
  if (ip === self || cluster !== null || leaving) return [];
  if (recruit === undefined) {
    return finding(`${ip} does not wait for a master`, {
      hint: 'run "krillmanager --slave=1 init" there',
    });
  }
  if (recruit.master !== null && recruit.master !== self) {
    return finding(`${ip} accepts only the master ${recruit.master}, and this server is ${self}`, {
      hint: `run "krillmanager --slave=1 --master=${self} init" on ${ip}, or this command on ${recruit.master}`,
    });
  }
  return joinSecrets.has(ip) ? [] : [new UnprovenSecret(ip)];
};
