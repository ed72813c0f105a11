import { messageOf, UserError } from '@krillmanager/core';

/** The words of Node, tar and rclone. After a short write, tar names no cause. */
const fullDisk = /ENOSPC|EDQUOT|No space left on device|Disk quota exceeded|Wrote only \d+ of/i;

export const isFullDisk = (error: unknown): boolean => fullDisk.test(messageOf(error));

/**
 * A handler for `catch`, which names the directory that has run full. Other errors pass.
 * @param need what it needs room for
 */
export const explainFullDisk =
  (directory: string, need: string) =>
  (cause: unknown): never => {
    if (!isFullDisk(cause)) throw cause;
    throw new UserError(`${directory} has no room for ${need}`, {
      hint: `nothing was changed; see "df -h ${directory}" and "df -i ${directory}", free space there, and run the command again`,
      cause,
    });
  };
