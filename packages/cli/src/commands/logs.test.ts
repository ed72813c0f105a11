import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import type { LogEntry } from '@krillmanager/logs/log-entry';
import type { NodeLog } from '@krillmanager/logs/read/cluster-logs';
import { contextHere } from '../testing/this-machine.ts';
import { showLogs } from './logs.ts';

/** The log of a node, as seconds of the minute. "lost" breaks the connection. */
async function* entries(times: readonly (number | 'lost')[]): AsyncIterable<readonly LogEntry[]> {
  for (const time of times) {
    if (time === 'lost') throw new Error('the connection was lost');
    yield [{ at: `2026-11-21T20:10:0${time}.000000000Z`, error: false, line: `line ${time}` }];
  }
}

const log = (ip: string, times: readonly (number | 'lost')[] | null): NodeLog => ({
  ip: parseIp(ip),
  entries: times === null ? null : entries(times),
  problem: null,
});
const silent: NodeLog = { ip: parseIp('10.0.0.3'), entries: null, problem: 'no answer' };
const two = () => [log('10.0.0.1', [1, 4, 5]), log('10.0.0.22', [2, 3, 6])];

let shown = '';
beforeEach(() => {
  shown = '';
  for (const stream of [process.stdout, process.stderr]) {
    jest.spyOn(stream, 'write').mockImplementation((text) => {
      shown += text;
      return true;
    });
  }
});
afterEach(() => void jest.restoreAllMocks());

const query = { source: 'nginx', follow: false, tail: null, since: null, until: null } as const;
const all = `10.0.0.1  | 2026-11-21T20:10:01.000Z line 1
10.0.0.22 | 2026-11-21T20:10:02.000Z line 2
10.0.0.22 | 2026-11-21T20:10:03.000Z line 3
10.0.0.1  | 2026-11-21T20:10:04.000Z line 4
10.0.0.1  | 2026-11-21T20:10:05.000Z line 5
10.0.0.22 | 2026-11-21T20:10:06.000Z line 6
`;

describe('the logs of several nodes', () => {
  test('are merged in the order of time', async () => {
    expect(await showLogs(contextHere(), two(), query)).toBe(0);
    expect(shown).toBe(all);
  });

  test('--tail counts the lines of all nodes together', async () => {
    expect(await showLogs(contextHere(), two(), { ...query, tail: 2 })).toBe(0);
    expect(shown).toBe(
      '10.0.0.1  | 2026-11-21T20:10:05.000Z line 5\n10.0.0.22 | 2026-11-21T20:10:06.000Z line 6\n',
    );
    expect(await showLogs(contextHere(), two(), { ...query, tail: 0 })).toBe(0);
  });

  test('-f shows the lines of each node, with --tail the last ones of each', async () => {
    expect(await showLogs(contextHere(), two(), { ...query, follow: true, tail: 3 })).toBe(0);
    expect(shown).toBe(all);
  });

  test('have one object per line with --json', async () => {
    expect(await showLogs(contextHere({ json: true }), [log('10.0.0.1', [1])], query)).toBe(0);
    const at = '2026-11-21T20:10:01.000000000Z';
    expect(JSON.parse(shown)).toEqual({ at, node: '10.0.0.1', stream: 'stdout', line: 'line 1' });
  });

  test('a missing or interrupted log is reported, and the others are shown', async () => {
    expect(await showLogs(contextHere(), [log('10.0.0.1', [1]), silent], query)).toBe(1);
    expect(
      await showLogs(contextHere(), [log('10.0.0.1', [2, 'lost']), log('10.0.0.2', [3])], query),
    ).toBe(1);
    expect(shown).toContain(
      '✗ 10.0.0.3: no answer; its log is missing\n10.0.0.1 | 2026-11-21T20:10:01.000Z line 1\n',
    );
    expect(shown).toContain('✗ 10.0.0.1: the connection was lost; its log ends here\n');
    expect(shown).toContain('10.0.0.2 | 2026-11-21T20:10:03.000Z line 3\n');
  });

  test('a missing log is an object too, with --json', async () => {
    expect(await showLogs(contextHere({ json: true }), [silent], query)).toBe(1);
    expect(shown).toContain('{"node":"10.0.0.3","problem":"no answer; its log is missing"}\n');
  });

  test('of a service that has never run are an error', async () => {
    await expect(showLogs(contextHere(), [log('10.0.0.1', null)], query)).rejects.toThrow(
      'has not run on any server',
    );
  });
});
