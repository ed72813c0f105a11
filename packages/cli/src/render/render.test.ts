import { describe, expect, test } from '@jest/globals';
import { NodeErrors, UserError } from '@krillmanager/core';
import type { StepEvent } from '@krillmanager/plan';
import { fitItem } from './fit-terminal.ts';
import { progressView } from './progress.ts';
import { asksForJson, errorText, reportError } from './report-error.ts';

describe('an error', () => {
  test('says what failed and what to do', () => {
    expect(errorText(new UserError('a is b', { hint: 'do c' }))).toBe('✗ a is b\n  do c\n');
  });

  test('with several findings shows them all', () => {
    const findings = [new UserError('one', { hint: 'first' }), new UserError('two')];
    expect(errorText(new NodeErrors('not ready', findings))).toBe(
      '✗ not ready\n  ✗ one\n    first\n  ✗ two\n',
    );
  });

  test('that was not expected is reported as a fault of krillmanager', () => {
    expect(errorText(new TypeError('x of undefined'))).toContain(
      'unexpected: TypeError: x of undefined',
    );
  });
});

test('a full disk is not reported as a fault of krillmanager', () => {
  let stderr = '';
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), {
    code: 'ENOSPC',
  });
  expect(reportError(full, { stderr: { write: (text) => (stderr += text) } })).toBe(1);
  expect(stderr).toMatch(/^✗ ENOSPC: no space left on device, write\n {2}a disk .* is full/);
});

describe('a program that asked for JSON', () => {
  test.each([
    [['status', '--json'], true],
    [['--json', 'krillc', 'list'], true],
    [['krillc', 'list', '--json'], false],
  ])('is seen: %j %s', (argv, asked) => expect(asksForJson(argv)).toBe(asked));

  test('gets an error as one object, with all findings', () => {
    let [json, stderr] = ['', ''];
    const findings = [new UserError('one', { hint: 'first' }), new UserError('two')];
    const code = reportError(new NodeErrors('not ready', findings), {
      stderr: { write: (text) => (stderr += text) },
      json: { write: (text) => (json += text) },
    });
    expect(code).toBe(1);
    expect(stderr).toContain('not ready');
    expect(JSON.parse(json)).toEqual({
      ok: false,
      exitCode: 1,
      message: 'not ready',
      hint: null,
      findings: [
        { message: 'one', hint: 'first' },
        { message: 'two', hint: null },
      ],
    });
  });
});

describe('progress without a terminal', () => {
  const step = { kind: 'swarm.init', advertise: '10.0.0.1' } as StepEvent['step'];
  const at = { step, title: 'start a Swarm', number: 3, of: 12 };
  const shown = (...events: StepEvent[]): string => {
    const lines: string[] = [];
    const view = progressView({ write: (text) => lines.push(text) });
    for (const event of events) view.show(event);
    view.end();
    return lines.join('');
  };

  test('tells a step when it starts, what it waits for, and its end when it took long', () => {
    expect(
      shown(
        { event: 'started', ...at },
        { event: 'progress', what: 'waiting', ...at },
        { event: 'done', tookMs: 2300, ...at },
      ),
    ).toBe('[ 3/12] start a Swarm …\n[ 3/12]   waiting\n[ 3/12] ✓ start a Swarm (2.3 s)\n');
  });

  test('has no line for each count, but one for each node', () => {
    const output = ['1 of 9 CAs', '2 of 9 CAs', 'on 10.0.0.1 now', 'on 10.0.0.2 now'];
    expect(shown(...output.map((what) => ({ event: 'progress' as const, what, ...at })))).toBe(
      '[ 3/12]   1 of 9 CAs\n[ 3/12]   on 10.0.0.1 now\n[ 3/12]   on 10.0.0.2 now\n',
    );
  });

  test('does not repeat a step that was quick', () => {
    expect(shown({ event: 'started', ...at }, { event: 'done', tookMs: 90, ...at })).toBe(
      '[ 3/12] start a Swarm …\n',
    );
  });
});

test('an item of a list is broken below its text on a narrow terminal, and whole elsewhere', () => {
  expect(fitItem('1. ', 'to be or not to be', { columns: 14 })).toBe('1. to be or\n   not to be');
  expect(fitItem('1. ', 'to be or not to be', {})).toBe('1. to be or not to be');
});
