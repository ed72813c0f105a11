import { exitCodes, type Ip, printable } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { archivedCommands, type ClusterEvent, timeline } from '../events/timeline.ts';
import { describeLogTime, parseLogTime } from '../parse-time.ts';
import { readableLine } from '../render/readable-line.ts';
import { writeText } from '../render/write-text.ts';
import type { Context } from '../run/context.ts';

const followEveryMs = 2000;

/** Prints one timeline of all nodes. @returns 1 if events of a node may be missing */
export async function eventsCommand({ machine, options, log, print }: Context): Promise<number> {
  const { since = '24h', follow, json } = options;
  const now = new Date(machine.clock.now());
  const sinceMs = Date.parse(parseLogTime('--since', since, now));
  machine.requireRoot('krillmanager events');
  if (options.since !== undefined && !json) log(describeLogTime('--since', since, now));
  const { settings } = await localStore(machine.local).load();
  const nodes = settings === null || machine.role === 'mirror' ? [null] : settings.nodes;
  const archived = nodes[0] === null ? [] : await archivedCommands(machine, sinceMs);
  if (archived === null)
    log('! the volume does not answer, so the commands of former servers are missing');
  const readNewEvents = timeline(machine, nodes, sinceMs, archived ?? []);
  const textOf = json ? forPrograms : forPeople(nodes);
  let failingNodes: readonly (Ip | null)[] = [];
  const printNewEvents = async (): Promise<number> => {
    const { events, problems } = await readNewEvents();
    if (events.length > 0) await writeText(machine.stdout, events.map(textOf).join(''));
    for (const { node, problem } of problems.filter((each) => !failingNodes.includes(each.node))) {
      log(
        readableLine(
          `✗ ${node ?? 'this server'}: ${printable(problem)}; its events may be missing`,
        ),
      );
      print({ node, problem }, '');
    }
    failingNodes = problems.map(({ node }) => node);
    return events.length;
  };
  if ((await printNewEvents()) === 0) log(`No events with --since=${since}.`);
  while (follow) {
    await machine.clock.sleep(followEveryMs);
    await printNewEvents();
  }
  return failingNodes.length > 0 ? exitCodes.failed : exitCodes.ok;
}

function forPeople(nodes: readonly (Ip | null)[]) {
  const width = Math.max(...nodes.map((ip) => ip?.length ?? 0));
  return ({ atMs, node, kind, code, text, login }: ClusterEvent): string => {
    const time = `${new Date(atMs).toISOString().slice(0, 19)}Z`;
    const columns = [time, node?.padEnd(width), kind.padEnd(7), `${login ?? code}: ${text}`];
    return `${readableLine(printable(columns.filter(Boolean).join('  ')))}\n`;
  };
}

const forPrograms = ({ atMs, node, kind, code, text, login }: ClusterEvent): string =>
  `${JSON.stringify({ at: new Date(atMs).toISOString(), node, kind, code, text, login })}\n`;
