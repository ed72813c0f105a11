import { randomUUID } from 'node:crypto';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { mebibyte } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from '../layout.ts';

const maxFieldBytes = 100;

/**
 * Relying parties refuse an earlier serial of a session that they know. So older data gets another
 * session. This works on overlapping chunks, because a large repository's file has gigabytes.
 * `readRepository` has refused a repository without a session.
 */
export async function beginSession(data: string): Promise<void> {
  const repository = join(data, layout.repository);
  const session = randomUUID();
  const buffer = Buffer.alloc(mebibyte + maxFieldBytes);
  for (const name of await orWhenMissing([], readdir(repository))) {
    await using file = await open(join(repository, name), 'r+');
    const { size } = await file.stat();
    for (let position = 0; position < size; position += mebibyte) {
      const { bytesRead } = await file.read(buffer, { position });
      for (const offset of findSessions(buffer.subarray(0, bytesRead)))
        await file.write(session, position + offset);
    }
  }
}

const recordedSession = /^("session":\s*")[\da-f-]{36}/;

/** The offset of each session's UUID. */
function* findSessions(bytes: Buffer): Iterable<number> {
  const key = '"session":';
  for (let at = bytes.indexOf(key); at >= 0; at = bytes.indexOf(key, at + 1)) {
    const before = recordedSession.exec(bytes.toString('latin1', at, at + maxFieldBytes))?.[1];
    if (before !== undefined) yield at + before.length;
  }
}
