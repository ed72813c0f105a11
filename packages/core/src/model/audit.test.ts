import { expect, test } from '@jest/globals';
import { describeAudit } from './audit.ts';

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
