import { link, lstat, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Listing, onVolume } from '@krillmanager/core';
import { hashFile } from '@krillmanager/host';
import { layout } from '../layout.ts';

/** Krill replaces these every day, and a restore edits some of them in place. */
const alwaysCopied = [layout.caObjects, layout.repository, 'tasks'];

/** Gives a file of Krill's present data a second name. Resolves to false if it has to be copied. */
export type LinkUnchanged = (file: string, to: string) => Promise<boolean>;

/**
 * Most of a backup is keys and history, which the volume still has. Both directories can share such a
 * file, because Krill never writes to an existing one.
 * @param agreed the files of the volume that are equal on all bricks. So no corrupt one is taken over
 */
export const linkUnchanged =
  (data: string, volume: string, agreed: Listing, uid: number): LinkUnchanged =>
  async (file, to) => {
    if (alwaysCopied.some((directory) => file.startsWith(`${directory}/`))) return false;
    const present = join(onVolume.krillData, file);
    const [, inode, hash] = /^\w{16}(\w{16}) (\w+)$/.exec(agreed.get(present) ?? '') ?? [];
    if (inode === undefined || hash !== (await hashFile(join(data, file)))) return false;
    const linked = await link(join(volume, present), to)
      .then(() => lstat(to, { bigint: true }))
      .catch(() => null);
    // Krill may have replaced it since the listing. Its inode number is the end of GlusterFS's id.
    const isListed = linked !== null && BigInt.asUintN(64, linked.ino) === BigInt(`0x${inode}`);
    if (isListed && linked.uid === BigInt(uid) && (linked.mode & 0o777n) === 0o600n) return true;
    await rm(to, { force: true });
    return false;
  };
