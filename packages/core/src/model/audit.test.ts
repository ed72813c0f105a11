import { expect, test } from '@jest/globals';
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
  const ca = (handle: string, missing: string[], extra: string[]) => ({
    ...{ handle, missing, extra, configured: 1, valid: 0, pending: [] },
    ...{ lostCertificate: false, cannotSign: null, unchecked: null },
    reasons: [{ why: 'why', roas: [...missing, ...extra] }],
  });
  const { faults } = auditFindings([ca('a', [], ['x']), ca('b', ['y'], [])], '', noAudit, 0);
  expect(faults[0]?.what).toMatch(/^CA b .*lack one ROA, such as y/);
});
