import {
  exitCodes,
  type Ip,
  membersOnly,
  messageOf,
  UserError,
  usageError,
} from '@krillmanager/core';
import {
  isLogSource,
  type LogEntry,
  type LogQuery,
  logSources,
} from '@krillmanager/logs/log-entry';
import { clusterLogs, type NodeLog } from '@krillmanager/logs/read/cluster-logs';
import { keepLast } from '@krillmanager/logs/read/log-streams';
import { mergeByTime } from '@krillmanager/logs/read/merge-by-time';
import type { Options } from '../given-options.ts';
import { describeLogTime, parsePeriod } from '../parse-time.ts';
import { writeText } from '../render/write-text.ts';
import type { Context } from '../run/context.ts';
import { requireRole } from '../run/require-role.ts';

/** With --follow, how long a line waits for an older line of another node. */
const reorderMs = 300;

/**
 * Prints the log of a service from all nodes in the order of time. Each line begins with its node.
 * @returns 1 if the log of a node is missing
 */
export async function logsCommand(context: Context, source?: string): Promise<number> {
  const { machine, options, log: logLine } = context;
  if (source === undefined || !isLogSource(source)) {
    throw usageError(
      `there is no service "${source}"`,
      `one of ${logSources.join(', ')}: krillmanager logs nginx`,
    );
  }
  if (source === 'krill') requireRole(machine, membersOnly, 'logs krill');
  const now = new Date(machine.clock.now());
  const query = queryOf(source, options, now);
  machine.requireRoot('krillmanager logs');
  const { since, until, json } = options;
  if (since !== undefined && !json) logLine(describeLogTime('--since', since, now));
  if (until !== undefined && !json) logLine(describeLogTime('--until', until, now));
  const logs = await clusterLogs(machine, query, new AbortController().signal);
  return showLogs(context, logs, query);
}

/** @throws UserError (usage) for options that are invalid or exclude each other. */
function queryOf(source: LogQuery['source'], options: Options, now: Date): LogQuery {
  const { follow = false, tail, until } = options;
  const query = {
    source,
    follow,
    tail: tail === undefined ? null : parseTail(tail),
    ...parsePeriod(options, now),
  };
  if (follow && until !== undefined) {
    throw usageError('--follow and --until exclude each other', 'leave out one of them');
  }
  return query;
}

/** @throws UserError (usage) unless the text is a number of lines. */
function parseTail(text: string): number {
  if (/^\d{1,7}$/.test(text)) return Number(text);
  throw usageError(`--tail=${text} is not a number of lines`, 'write a whole number: --tail=20');
}

interface NodeEntry extends LogEntry {
  /** Null: this server, if it is in no cluster. */
  readonly node: Ip | null;
}

/** @returns 1 if the log of a node is missing or breaks off */
export async function showLogs(
  { machine, options: { json }, log: logLine, print }: Context,
  logs: readonly NodeLog[],
  query: LogQuery,
): Promise<number> {
  const problems = logs.filter(({ problem }) => problem !== null);
  const reportProblem = (node: Ip | null, problem: string): void => {
    logLine(`✗ ${node ?? 'this server'}: ${problem}`);
    print({ node, problem }, '');
  };
  for (const { ip, problem } of problems) reportProblem(ip, `${problem}; its log is missing`);
  const availableLogs = logs.filter(({ entries }) => entries !== null);
  const sources = availableLogs.map(entriesOf);
  if (sources.length === 0 && problems.length === 0) {
    throw new UserError(`${query.source} has not run on any server of this cluster`, {
      hint: 'see "krillmanager status"',
    });
  }
  let failures = problems.length;
  const batches = mergeByTime<NodeEntry>({
    sources,
    timeoutMs: query.follow ? reorderMs : Number.POSITIVE_INFINITY,
    failed: (source, error) => {
      failures += 1;
      const node = availableLogs[sources.indexOf(source)]?.ip ?? null;
      reportProblem(node, `${messageOf(error)}; its log ends here`);
    },
  });
  // Each node sends `tail` lines, but only the last `tail` of them all are printed.
  const maxLines = query.tail === null || query.follow ? null : query.tail;
  const textOf = json ? forPrograms : forPeople(logs);
  for await (const entries of maxLines === null ? batches : keepLast(batches, maxLines)) {
    // All lines go to standard output, so that `| less` and `| grep` get them.
    await writeText(machine.stdout, entries.map(textOf).join(''));
  }
  return failures > 0 ? exitCodes.failed : exitCodes.ok;
}

async function* entriesOf({ ip, entries }: NodeLog): AsyncIterable<readonly NodeEntry[]> {
  for await (const batch of entries ?? []) {
    yield batch.map((entry) => ({ ...entry, node: ip }));
  }
}

type TextOf = (entry: NodeEntry) => string;

/** Pads addresses and times to one width, so that the lines are aligned. */
function forPeople(logs: readonly NodeLog[]): TextOf {
  const width = Math.max(...logs.map(({ ip }) => (ip ?? '').length));
  return ({ at, node, line }) =>
    `${node === null ? '' : `${node.padEnd(width)} | `}${at.slice(0, 23)}Z ${line}\n`;
}

const forPrograms: TextOf = ({ at, node, error, line }) =>
  `${JSON.stringify({ at, node, stream: error ? 'stderr' : 'stdout', line })}\n`;
