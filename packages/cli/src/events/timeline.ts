import { type EventPage, eventPageSchema, type Ip, type NodeEvent } from '@krillmanager/core';
import { eventLog } from '@krillmanager/logs/events/event-log';
import type { CommandMachine } from '../run/machine.ts';
import { askAgentFor } from './ask-nodes.ts';

export interface ClusterEvent extends NodeEvent {
  /** Null: this server, if it is in no cluster. */
  readonly node: Ip | null;
}

/** @returns a function that gives the events of all nodes since its last call, in order of time */
export function timeline(machine: CommandMachine, nodes: readonly (Ip | null)[], sinceMs: number) {
  const lastIds = new Map<Ip | null, number>();
  const nameFailover = failoverNamer();

  const readPage = async (node: Ip | null): Promise<EventPage> => {
    const afterId = lastIds.get(node) ?? 0;
    const asked = await askAgentFor(
      machine,
      node,
      `/events?sinceMs=${sinceMs}&afterId=${afterId}`,
      eventPageSchema,
    );
    if (asked.answer !== null) return asked.answer;
    const isHere = node === null || machine.addresses().includes(node);
    const saved =
      isHere && (await eventLog(machine.local, machine.clock).read({ sinceMs, afterId }));
    return { events: [], hasMore: false, ...saved, problem: asked.problem };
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
        .toSorted((a, b) => a.atMs - b.atMs)
        .flatMap(nameFailover),
      problems: results.flatMap(({ node, problem }) => (problem ? [{ node, problem }] : [])),
    };
  };
}

/** A node knows only that Krill starts there. It tells that again after each failed health check. */
function failoverNamer() {
  let lastStart: ClusterEvent | null = null;
  return (event: ClusterEvent): readonly ClusterEvent[] => {
    const former = lastStart;
    if (event.code !== 'krill-start' || event.atMs < (former?.atMs ?? 0)) return [event];
    lastStart = event;
    if (former === null) return [event];
    if (former.node === event.node) return former.atMs === event.atMs ? [] : [event];
    return [{ ...event, text: `${event.text}: a failover from ${former.node}` }];
  };
}
