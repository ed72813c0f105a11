import { type Role, usageError } from '@krillmanager/core';

/** @throws UserError (usage) unless this server has one of the roles */
export function requireRole(
  { role }: { readonly role: Role },
  roles: readonly Role[],
  what: string,
  hint = 'run it on a node of the cluster',
): void {
  if (!roles.includes(role)) throw usageError(`"${what}" is not for a ${role}`, hint);
}
