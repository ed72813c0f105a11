/**
 * The events of one node, on its own disk. A *segment* is a small file of JSON lines, named by its
 * first id. It covers a day at most, and is replaced as a whole.
 *
 * Invariant: `add` touches only memory. An event can be read from there until it is saved.
 */
import {
  type Clock,
  dayMs,
  type EventPage,
  type EventQuery,
  type HostFiles,
  maxEventLength,
  messageOf,
  type NewEvent,
  type NodeEvent,
  nodeEventSchema,
  parseOrNull,
  paths,
  printable,
  removeSecrets,
  rootOnly,
} from '@krillmanager/core';

export const keepEventsMs = 90 * dayMs;
/** Together 8 MiB. */
const maxSegmentBytes = 32 * 1024;
const maxSegments = 256;
/** While the disk takes no writes. */
const maxUnsavedSegments = 16;
const pageSize = 500;

interface Segment {
  readonly firstId: number;
  text: string;
}

const pathOf = (firstId: number): string => `${paths.events}/${firstId}.jsonl`;

/** A damaged line hides only itself. */
export const eventsIn = (text: string | null): readonly NodeEvent[] =>
  (text ?? '').split('\n').flatMap((line) => parseOrNull(line, nodeEventSchema) ?? []);

export function eventLog(local: HostFiles, clock: Pick<Clock, 'now'>) {
  let lastId = 0;
  let current: Segment | null = null;
  let unsaved: readonly Segment[] = [];

  const listSaved = async (): Promise<readonly number[]> =>
    (await local.list(paths.events))
      .filter((name) => /^\d+\.jsonl$/.test(name))
      .map((name) => Number.parseInt(name, 10))
      .toSorted((a, b) => a - b);

  const readPage = async (
    { sinceMs, afterId }: EventQuery,
    usesDisk: boolean,
  ): Promise<EventPage> => {
    const inMemory = new Map(
      [...unsaved, ...(current ? [current] : [])].map((each) => [each.firstId, each]),
    );
    const savedIds = usesDisk ? await listSaved() : [];
    const firstIds = [...new Set([...savedIds, ...inMemory.keys()])].toSorted((a, b) => a - b);
    const beginMs = savedIds.length >= maxSegments ? (savedIds[0] ?? 0) : 0;
    const gapNotice = beginMs > Math.max(sinceMs, afterId) && {
      problem: `its event log is full, and begins at ${new Date(beginMs).toISOString()}`,
    };
    const events: NodeEvent[] = [];
    // Ids are times in ms. A segment ends where the next begins, so skip those that end before the query's start.
    for (const firstId of firstIds.filter(
      (_, at) => (firstIds[at + 1] ?? Infinity) > Math.max(sinceMs, afterId),
    )) {
      if (events.length >= pageSize) return { events, hasMore: true, ...gapNotice };
      const text = inMemory.get(firstId)?.text ?? (await local.read(pathOf(firstId)));
      events.push(...eventsIn(text).filter(({ id, atMs }) => id > afterId && atMs >= sinceMs));
    }
    return { events, hasMore: false, ...gapNotice };
  };

  /** @param problem why the disk is not read */
  const readMemory = async (query: EventQuery, problem: string): Promise<EventPage> => ({
    ...(await readPage(query, false)),
    problem,
  });

  return {
    /** Continues the last segment. Call it before the first `add`. */
    open: async (): Promise<void> => {
      const firstId = (await listSaved()).at(-1);
      if (firstId === undefined) return;
      lastId = firstId;
      const text = (await local.read(pathOf(firstId))) ?? '';
      lastId = eventsIn(text).at(-1)?.id ?? firstId;
      if (text.endsWith('\n')) current = { firstId, text };
    },
    add: (event: NewEvent): void => {
      lastId = Math.max(lastId + 1, Math.floor(clock.now()));
      const text = removeSecrets(printable(event.text), []).slice(0, maxEventLength);
      const line = `${JSON.stringify({ ...event, text, id: lastId })}\n`;
      if (
        current === null ||
        lastId - current.firstId > dayMs ||
        Buffer.byteLength(current.text + line) > maxSegmentBytes
      )
        current = { firstId: lastId, text: '' };
      current.text += line;
      unsaved = [...new Set([...unsaved, current])].slice(-maxUnsavedSegments);
    },
    /** One call at a time. Without new events, it does nothing. */
    save: async (): Promise<void> => {
      for (let [segment] = unsaved; segment !== undefined; [segment] = unsaved) {
        const { firstId, text } = segment;
        await local.write(pathOf(firstId), text, rootOnly);
        // A segment that got another event during the write stays unsaved.
        if (segment.text === text) unsaved = unsaved.filter((each) => each.firstId !== firstId);
        for (const id of (await listSaved()).slice(0, -maxSegments)) await local.remove(pathOf(id));
      }
    },
    removeExpired: async (): Promise<void> => {
      for (const firstId of await listSaved())
        if (clock.now() - firstId > keepEventsMs + dayMs) await local.remove(pathOf(firstId));
    },
    read: (query: EventQuery): Promise<EventPage> =>
      readPage(query, true).catch((error: unknown) => readMemory(query, messageOf(error))),
    readMemory,
  };
}
