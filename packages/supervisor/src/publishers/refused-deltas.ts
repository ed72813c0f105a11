import { rm } from 'node:fs/promises';
import { field, parseOrNull, type RecordOf, recordOf } from '@krillmanager/core';
import { orWhenMissing, readText, writeDurably } from '@krillmanager/host';
import { leaveSession } from '../leave-session.ts';
import type { GuardContext } from './guard-context.ts';

/** The publishers whose refused objects may be in the deltas of this session. */
type RefusedRecord = RecordOf<typeof recordSchema>;
const recordSchema = recordOf(() => ({ session: field.text, publishers: field.texts }));

/**
 * With a cache, rpki-client fails on some refused deltas for as long as they are listed. So a session has to
 * end once such an object is gone. That need is recorded on the volume, so that it survives a failover.
 */
export function refusedDeltas(krill: GuardContext, signal: AbortSignal) {
  const path = krill.paths.refusedDeltas;
  let record: RefusedRecord | null | undefined;
  const load = async (): Promise<RefusedRecord | null> => {
    if (record === undefined)
      record = parseOrNull(await orWhenMissing(null, readText(path)), recordSchema);
    return record;
  };
  return {
    /** Call it before their objects are removed. */
    add: async (session: string, publishers: readonly string[]): Promise<void> => {
      const storedRecord = await load();
      const knownPublishers = storedRecord?.session === session ? storedRecord.publishers : [];
      if (publishers.every((each) => knownPublishers.includes(each))) return;
      record = { session, publishers: [...new Set([...knownPublishers, ...publishers])] };
      // On a full volume, the objects still have to be reported.
      await writeDurably(path, JSON.stringify(record), { mode: 0o600, signal }).catch(
        () => undefined,
      );
    },
    /** @param refused the publishers that still have such objects. @returns null if no session is due */
    drop: async (refused: readonly string[]) => {
      const dueRecord = await load();
      if (dueRecord === null || dueRecord.publishers.every((each) => refused.includes(each)))
        return null;
      const because = 'its deltas had objects that validators refuse';
      const outcome = await leaveSession(krill, { session: dueRecord.session, because });
      if (outcome !== 'left') return outcome;
      signal.throwIfAborted();
      await rm(path, { force: true });
      record = null;
      return outcome;
    },
  };
}
