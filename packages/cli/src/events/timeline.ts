import { type EventPage, eventPageSchema, type Ip, type NodeEvent } from '@krillmanager/core';
import { within } from '@krillmanager/host';
import { readArchivedCommands } from '@krillmanager/logs/events/command-archive';
import { eventLog } from '@krillmanager/logs/events/event-log';
import type { CommandMachine } from '../run/machine.ts';
import { askAgentFor } from './ask-nodes.ts';

export interface ClusterEvent extends NodeEvent {
  /** Null: this server, if it is in no cluster. */
  readonly node: Ip | null;
}

const volumeTimeoutMs = 10_000;

/** The commands on the volume. Null if it does not answer, which must not keep the other events back. */
export async function archivedCommands({ mount, files }: CommandMachine, sinceMs: number) {
  const inTime = async <T>(call: Promise<T>): Promise<T> => {
    const answer = await within(volumeTimeoutMs, Promise.all([call]));
    if (answer === null) throw new Error('the volume does not answer');
    return answer[0];
  };
  try {
    if (!(await inTime(mount.state())).answering) return null;
    return await readArchivedCommands(
      { list: (path) => inTime(files.list(path)), read: (path) => inTime(files.read(path)) },
      sinceMs,
    );
  } catch {
    return null;
  }
}

/**
 * @param archived the commands from the volume. The first call returns them, and a node's own copies are dropped
 * @returns a function that gives the events of all nodes since its last call, in order of time
 */
export function timeline(
  machine: CommandMachine,
  nodes: readonly (Ip | null)[],
  sinceMs: number,
  archived: readonly ClusterEvent[],
) {
  const keyOf = ({ node, id, atMs }: ClusterEvent): string => `${node} ${id} ${atMs}`;
  const archivedKeys = new Set(archived.map(keyOf));
  const pendingArchived = [...archived];
  const lastIds = new Map<Ip | null, number>();
  const nameFailover = failoverNamer();

  const readPage = async (node: Ip | null): Promise<EventPage> => {
    const afterId = lastIds.get(node) ?? 0;
    const reply = await askAgentFor(
      machine,
      node,
      `/events?sinceMs=${sinceMs}&afterId=${afterId}`,
      eventPageSchema,
    );
    if (reply.answer !== null) return reply.answer;
    const isHere = node === null || machine.addresses().includes(node);
    const localPage =
      isHere && (await eventLog(machine.local, machine.clock).read({ sinceMs, afterId }));
    return { events: [], hasMore: false, ...localPage, problem: reply.problem };
  };

  const readNode = async (node: Ip | null) => {
    const events: ClusterEvent[] = [];
    let problem: string | undefined;
    for (;;) {
      const page = await readPage(node);
      events.push(...page.events.map((event) => ({ ...event, node })));
      problem = page.problem ?? problem;
      const last = page.events.at(-1);
      if (last !== undefined) lastIds.set(node, last.id);
      if (!page.hasMore || last === undefined) return { node, events, problem };
    }
  };

  return async () => {
    const results = await Promise.all(nodes.map(readNode));
    return {
      events: results
        .flatMap(({ events }) => events)
        .filter((event) => !archivedKeys.has(keyOf(event)))
        .concat(pendingArchived.splice(0))
        .toSorted((a, b) => a.atMs - b.atMs)
        .flatMap(nameFailover),
      problems: results.flatMap(({ node, problem }) => (problem ? [{ node, problem }] : [])),
    };
  };
}

/** Marks a start of Krill on another node as a failover, and drops a start that the same node reports again. */
function failoverNamer() {
  let lastStart: ClusterEvent | null = null;
  return (event: ClusterEvent): readonly ClusterEvent[] => {
    const previousStart = lastStart;
    if (event.code !== 'krill-start' || event.atMs < (previousStart?.atMs ?? 0)) return [event];
    lastStart = event;
    if (previousStart === null) return [event];
    if (previousStart.node === event.node) return previousStart.atMs === event.atMs ? [] : [event];
    return [{ ...event, text: `${event.text}: a failover from ${previousStart.node}` }];
  };
}
