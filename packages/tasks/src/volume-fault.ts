import { basename } from 'node:path';
import { damagedRecord, type Fault, fault, messageOf } from '@krillmanager/core';

/**
 * What an error of the volume means; null if it is another error. Other processes touch the volume,
 * so only the system's words arrive: "CODE: text, call 'path'". Node has no name for ESTALE.
 */
export function volumeFault(error: unknown): Fault | null {
  const message = messageOf(error);
  if (message.includes('ENOTCONN: ')) {
    return fault(
      'volume-copies-missing',
      'this node reaches too few complete bricks',
      'see with "gluster volume status" which bricks are down, and whether this node reaches the others',
    );
  }
  if (!/ESTALE: |Unknown system error -116\b/.test(message)) return damagedRecord(error);
  const [, path = 'a file'] = /, \w+ '([^']+)'/.exec(message) ?? [];
  return fault(
    'volume-file-stale',
    `the bricks disagree about ${basename(path)} (stale file handle)`,
    'if it stays so, see "gluster volume heal krillmanager info"',
  );
}
