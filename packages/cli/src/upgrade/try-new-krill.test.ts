import { expect, test } from '@jest/globals';
import type { ClusterSettings } from '@krillmanager/core';
import { auditedCa } from '@krillmanager/core/testing/ca-audit';
import { findWorse } from './try-new-krill.ts';

const ca = (valid: number, configured: number, unchecked: string | null = null, lost = 0) => [
  auditedCa('main', { valid, configured, unchecked, missing: Array(lost).fill('a ROA') }),
];

test.each([
  ['has the new ROA', 'own', ca(5, 5), ca(6, 6), null],
  ['lacks the new ROA', 'own', ca(5, 5), ca(5, 6), 'rpki-client takes 5 of the 6 ROAs of CA main'],
  ['has lost its ROAs', 'own', ca(5, 5), ca(1, 1), 'CA main has 1 of its 5 ROAs'],
  ['is gone', 'own', ca(5, 5), [], 'CA main is missing'],
  ['was faulty before', 'own', ca(4, 5), ca(0, 6), null],
  ['was not checked before', 'own', ca(5, 5, 'no answer'), ca(0, 6), null],
  [
    'is not checked, and has a wrong manifest',
    'own',
    ca(0, 5, 'no answer'),
    ca(0, 6, null, 6),
    '6 of the 6 ROAs of CA main are missing',
  ],
  ['is not checked, and was faulty', 'own', ca(0, 5, 'no answer', 1), ca(0, 6, null, 6), null],
  ['cannot publish without a network', 'third-party', ca(5, 5), ca(5, 6), null],
])('a CA that %s', (_, mode, before, after, failure) => {
  expect(findWorse(before, after, 'main', { krill: { mode } as ClusterSettings['krill'] })).toBe(
    failure,
  );
});
