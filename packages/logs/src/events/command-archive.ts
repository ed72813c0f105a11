/**
 * The events of commands on the volume, where they outlive their server and are in backups. Each node
 * has one file for each day, which only it writes.
 *
 * Invariant: a file only gains lines. So a new server keeps those of its predecessor at that address.
 */
import {
  dayMs,
  type EventPage,
  type EventQuery,
  type Ip,
  isIp,
  type NodeEvent,
  onVolume,
  parseIp,
  rootOnly,
  type VolumeFiles,
} from '@krillmanager/core';
import { eventsIn } from './event-log.ts';

/** An event's id is never below the time of its recording. */
const dayOf = (id: number): string => new Date(id).toISOString().slice(0, 10);
const pathOf = (day: string, node: Ip): string => `${onVolume.commands}/${day}_${node}.jsonl`;

const listFiles = async (files: Pick<VolumeFiles, 'list'>) =>
  (await files.list(onVolume.commands)).flatMap((name) => {
    const [, day, node = ''] = /^(\d{4}-\d\d-\d\d)_(.+)\.jsonl$/.exec(name) ?? [];
    return day !== undefined && isIp(node) ? { day, node: parseIp(node) } : [];
  });

/** Copies the commands that the volume lacks. It continues with the last day that the volume has. */
export async function archiveCommands(
  files: Pick<VolumeFiles, 'list' | 'read' | 'write'>,
  readLog: (query: EventQuery) => Promise<EventPage>,
  node: Ip,
  nowMs: number,
): Promise<void> {
  // A file from a clock that was ahead must not hide today's commands.
  const last = (await listFiles(files)).findLast(
    (file) => file.node === node && file.day <= dayOf(nowMs),
  );
  const commands: NodeEvent[] = [];
  for (
    let afterId: number | undefined = last ? Date.parse(last.day) - 1 : 0;
    afterId !== undefined;
  ) {
    const { events, hasMore }: EventPage = await readLog({ sinceMs: 0, afterId });
    commands.push(...events.filter(({ kind }) => kind === 'command'));
    afterId = hasMore ? events.at(-1)?.id : undefined;
  }
  for (const [day, events] of Map.groupBy(commands, ({ id }) => dayOf(id))) {
    const text = (await files.read(pathOf(day, node))) ?? '';
    const knownIds = new Set(eventsIn(text).map(({ id }) => id));
    const lines = events.flatMap((event) => (knownIds.has(event.id) ? [] : JSON.stringify(event)));
    if (lines.length === 0) continue;
    await files.write(
      pathOf(day, node),
      `${`${text.trimEnd()}\n${lines.join('\n')}`.trimStart()}\n`,
      rootOnly,
    );
  }
}

/** The archived commands of all servers, also of former ones. */
export async function readArchivedCommands(
  files: Pick<VolumeFiles, 'list' | 'read'>,
  sinceMs: number,
) {
  const archived: (NodeEvent & { readonly node: Ip })[] = [];
  for (const { day, node } of await listFiles(files)) {
    if (Date.parse(day) + dayMs <= sinceMs) continue;
    for (const event of eventsIn(await files.read(pathOf(day, node))))
      if (event.atMs >= sinceMs) archived.push({ ...event, node });
  }
  return archived;
}
