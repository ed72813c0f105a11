import { messageOf, UserError } from '@krillmanager/core';

const unknownRemote = /didn't find section in config file/;
const fullPattern =
  /quota ?exceeded|exceed\w* .*quota|StorageFull|cap.exceeded|no space left|insufficient.?storage/i;
const wrongKey = /InvalidAccessKeyId|SignatureDoesNotMatch|Unauthorized|unable to authenticate/i;
const refusedPattern = /AccessDenied|Forbidden|permission denied/i;
const unreachablePattern =
  /connection refused|no route to host|no such host|unreachable|timeout|Service ?Unavailable|Bad Gateway/i;

export const unknownRemoteAdvice =
  'correct the name, or give root its rclone.conf; "rclone listremotes" shows the names';

/** The store has answered, and this key lacks the right. */
export const isRefusal = (error: unknown): boolean => refusedPattern.test(messageOf(error));

/** What to do about a failure of rclone. Stores share no error codes, so this matches rclone's message. */
export function remoteAdvice(error: unknown, remote: string): string {
  if (error instanceof UserError && error.hint !== undefined) return error.hint;
  const check = `check the remote with "rclone lsf ${remote}" on this node`;
  const remedies = [
    [unknownRemote, unknownRemoteAdvice],
    [fullPattern, 'the store is full: delete old copies there, or raise its quota'],
    [wrongKey, "the store does not accept the key: correct it in this node's rclone.conf"],
    [
      refusedPattern,
      "check the bucket's name and the key's rights (docs/backup-details.md#rights-on-s3)",
    ],
    [unreachablePattern, `the store is unreachable or down: ${check}`],
  ] as const;
  return remedies.find(([words]) => words.test(messageOf(error)))?.[1] ?? check;
}
