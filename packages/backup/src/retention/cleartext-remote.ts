// Invariant: no backup is written to a remote that would carry it off this node unencrypted.
// Each node has its own rclone.conf, which can change at any time. So `requireEncrypted` runs before
// each upload, and the other checks only tell the operator earlier.
import { exitCodes, type Fault, fault, messageOf, UserError } from '@krillmanager/core';
import { type Cleartext, findCleartext, type Sections } from '@krillmanager/host';
import { remoteDirectoryOf } from './remote-copies.ts';

/** @throws UserError if rclone is missing, or does not know the remote */
export const cleartextOf = (remote: string): Promise<Cleartext | null> =>
  findCleartext(remoteDirectoryOf(remote));

export interface CleartextPorts {
  readonly cleartextOf: typeof cleartextOf;
}

/** An upload that was not begun. */
export class CleartextRemote extends UserError {
  readonly fault: Fault;

  constructor(remote: string, cleartext: Cleartext) {
    super(uploadsStop(remote, cleartext), { hint: howToEncrypt(remote, cleartext) });
    this.fault = cleartextFault(remote, cleartext);
  }
}

/** @throws CleartextRemote, or UserError if that cannot be known */
export async function requireEncrypted(remote: string, sections?: Sections): Promise<void> {
  const cleartext = await findCleartext(remoteDirectoryOf(remote), sections);
  if (cleartext !== null) throw new CleartextRemote(remote, cleartext);
}

/**
 * Refuses only a new remote. One that is set already must not stop a repair or a restore.
 * @param former the remote that is applied, or that a backup brings
 * @returns warnings
 * @throws UserError (usage)
 */
export async function refuseNewCleartext(
  remote: string | undefined,
  former: string | undefined,
  ports: CleartextPorts,
): Promise<readonly string[]> {
  if (remote === undefined) return [];
  let cleartext: Cleartext | null;
  try {
    cleartext = await ports.cleartextOf(remote);
  } catch (error) {
    // A new server may get its rclone.conf later. It uploads nothing until it can check the remote.
    return [`this server cannot copy backups to ${remote}: ${messageOf(error)}`];
  }
  if (cleartext === null) return [];
  if (remote === former) return [describeCleartext(remote, cleartext)];
  throw new UserError(
    `backup.remote: ${remote} would get the CAs' private keys in cleartext, because ${cleartext.why}; nothing was changed`,
    { hint: howToEncrypt(remote, cleartext), exitCode: exitCodes.usage },
  );
}

export const cleartextFault = (remote: string, cleartext: Cleartext) =>
  fault(
    'backup-not-encrypted',
    uploadsStop(remote, cleartext),
    'add a remote of type crypt to rclone.conf, and set backup.remote to it: "krillmanager backup --dry-run" on this node prints its section',
  );

/** The fault with its whole remedy, in several lines. */
export const describeCleartext = (remote: string, cleartext: Cleartext): string =>
  `${uploadsStop(remote, cleartext)}\n  ${howToEncrypt(remote, cleartext)}`;

const uploadsStop = (remote: string, { why }: Cleartext): string =>
  `backups are not copied to ${remote}, which would get the CAs' private keys in cleartext: ${why}`;

/** It makes no password: one that only these servers have would be lost with them. */
const howToEncrypt = (remote: string, { store, freeName }: Cleartext): string =>
  [
    'Add this section to /root/.config/rclone/rclone.conf on each node:',
    '',
    `[${freeName}]`,
    'type = crypt',
    `remote = ${remote}`,
    'password = …',
    '',
    'For its last line, type a password into: systemd-ask-password | rclone obscure -',
    'Keep a copy of rclone.conf away from the servers: no backup can be read without it.',
    `Then set backup.remote to "${freeName}:".`,
    `If that store may have the keys in cleartext, add "allow_cleartext = true" to [${store}] instead.`,
  ].join('\n  ');
