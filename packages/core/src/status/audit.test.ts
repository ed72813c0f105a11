import { expect, test } from '@jest/globals';
import { hourMs } from '../base/units.ts';
import { auditedCa, lackingCa } from '../testing/ca-audit.ts';
import {
  type AuditRecord,
  auditFindings,
  auditRestMs,
  describeAudit,
  judgeAudit,
  markIfOutdated,
  noAudit,
} from './audit.ts';

const at = '2026-12-01T00:00:00Z';
const all = {
  at,
  configured: 12,
  valid: 12,
  missing: 0,
  extra: 0,
  pending: 0,
  uncheckedSince: null,
};

test.each([
  [{}, '12 of 12 ROAs valid'],
  [{ valid: 10, uncheckedSince: at }, '10 of 12 ROAs valid, 2 not checked'],
  [{ valid: 0, uncheckedSince: at }, '12 ROAs not checked'],
])('what is not known does not count as invalid: %j', (found, text) => {
  expect(describeAudit({ ...all, ...found }, null)).toBe(text);
});

test('the extra ROAs of a held removal do not hide the missing one of another CA', () => {
  const held = auditedCa('a', {
    extra: ['x'],
    reasons: [{ reason: 'extra', why: '', roas: ['x'] }],
  });
  const { faults } = auditFindings([held, lackingCa('b', 'unpublished', 'y')], '', noAudit, 0);
  expect(faults[0]?.what).toMatch(/^CA b .*lack one ROA, such as y/);
});

test('the leftovers of many CAs hide no outage', () => {
  const many = Array.from({ length: 999 }, (_, at) => lackingCa(`a${at}`, 'leftover', 'x', 'y'));
  const { faults, summary } = auditFindings(
    [...many, lackingCa('b', 'revoked', 'z')],
    '',
    noAudit,
    0,
  );
  expect(faults[0]?.what).toBe(
    'CA b (and 999 more CAs): relying parties lack one ROA, such as z: revoked',
  );
  expect(summary.problems).toHaveLength(51);
  expect(summary.problems?.[0]).toEqual({ ca: 'b', reason: 'revoked', payloads: 1 });
});

test('a missing ASPA and a CA that cannot sign come before a leftover', () => {
  const reasons = [{ reason: 'object', why: 'expired', payloads: ['AS1 => AS2'] }] as const;
  const aspas = {
    configured: 1,
    valid: 0,
    missing: ['AS1 => AS2'],
    extra: [],
    pending: [],
    reasons,
  };
  const cas = [lackingCa('a', 'leftover', 'x'), auditedCa('b', { aspas, cannotSign: 'late' })];
  const { faults, summary } = auditFindings(cas, '', noAudit, 0);
  expect(faults.map(({ code }) => code)).toEqual([
    'objects-invalid',
    'ca-cannot-sign',
    'roas-invalid',
  ]);
  expect(describeAudit(summary, null)).toBe('0 of 1 ROAs valid, 0 of 1 ASPAs valid');
});

const served = { session: 's', serial: 7 };

test.each([
  ['the audited serial', served, [served], false],
  ['an earlier serial on one node', served, [served, { ...served, serial: 6 }], false],
  ["a third party's repository", null, [{ session: null, serial: null }], false],
  ['a later serial on one node', served, [served, { ...served, serial: 8 }], true],
  ['another session', served, [{ session: 't', serial: 1 }], true],
  ['their first serial', null, [served], true],
  ['any serial, after an audit of 1.6.0', undefined, [served], true],
])(
  'the count is hidden only if it may be older than what is served: %s',
  (_, seen, nodes, isHidden) => {
    const summary = markIfOutdated({ ...all, ...(seen !== undefined && { served: seen }) }, nodes);
    expect(describeAudit(summary, Date.parse(at) + 180_000)).toBe(
      isHidden
        ? 'ROAs are not checked yet at this serial; the last audit was 3 min ago'
        : '12 of 12 ROAs valid, 3 min ago',
    );
  },
);

/** The record after audits at these hours, each with its reason not to check. */
function recordAfter(audits: readonly (readonly [number, string | null])[]): AuditRecord {
  let record = noAudit;
  for (const [hour, unchecked] of audits) {
    const findings = auditFindings([auditedCa('a', { unchecked })], '', record, hour * hourMs);
    record = { ...record, ...findings, triedAtMs: hour * hourMs };
  }
  return record;
}

const [checked, blind] = [null, 'no answer'];

test.each<[string, Parameters<typeof recordAfter>[0], number]>([
  ['no audit ever finishes', [], 6],
  ['the audits stop', [[2, checked]], 8],
  [
    'the first audit cannot check',
    [
      [2, blind],
      [7, blind],
    ],
    8,
  ],
  [
    'an audit after a long gap cannot check',
    [
      [1, checked],
      [6, blind],
    ],
    7,
  ],
  [
    'one audit in between has checked all',
    [
      [1, blind],
      [5, checked],
      [6, blind],
    ],
    11,
  ],
  [
    'the clock was ahead',
    [
      [1000, checked],
      [3, blind],
    ],
    9,
  ],
])('six hours without a check are a fault if %s', (_, audits, hour) => {
  const codesAt = (nowMs: number) =>
    judgeAudit(recordAfter(audits), nowMs, 0).faults.map(({ code }) => code);
  expect([codesAt(hour * hourMs - 1), codesAt(hour * hourMs)]).toEqual([[], ['roas-unchecked']]);
});

test('the hours that 1.6.0 could not check count', () => {
  const record = { ...noAudit, summary: { ...all, uncheckedSince: at }, unchecked: blind };
  const { faults, note } = judgeAudit(record, Date.parse(at) + 6 * hourMs, 0);
  expect([faults, note]).toMatchObject([[{ what: expect.stringContaining(blind) }], null]);
});

test('the pause after a very costly audit does not cause that fault', () => {
  expect(auditRestMs({ ...noAudit, cpuMs: hourMs })).toBe(2 * hourMs);
});
