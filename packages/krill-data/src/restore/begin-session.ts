import { randomUUID } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from '../layout.ts';

/**
 * Relying parties refuse an earlier serial of a session that they know. So older data gets another
 * session. This works on bytes, because a large repository does not fit into a string.
 * `readRepository` has refused a repository without a session.
 */
export async function beginSession(data: string): Promise<void> {
  const repository = join(data, layout.repository);
  const session = randomUUID();
  for (const name of await orWhenMissing([], readdir(repository))) {
    const bytes = await readFile(join(repository, name));
    const offsets = [...findSessions(bytes)];
    for (const offset of offsets) bytes.write(session, offset);
    if (offsets.length > 0) await writeFile(join(repository, name), bytes);
  }
}

const recordedSession = /^("session":\s*")[\da-f-]{36}/;

function* findSessions(bytes: Buffer): Iterable<number> {
  const key = '"session":';
  for (let at = bytes.indexOf(key); at >= 0; at = bytes.indexOf(key, at + 1)) {
    const before = recordedSession.exec(bytes.toString('latin1', at, at + 100))?.[1];
    if (before !== undefined) yield at + before.length;
  }
}
