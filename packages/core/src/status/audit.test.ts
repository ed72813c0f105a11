import { expect, test } from '@jest/globals';
import { auditedCa, lackingCa } from '../testing/ca-audit.ts';
import { auditFindings, describeAudit, noAudit } from './audit.ts';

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
