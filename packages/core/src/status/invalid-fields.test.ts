import { expect, test } from '@jest/globals';
import { healthReportSchema } from '../degraded/health-report.ts';
import { reissueSchema } from '../records/reissue-records.ts';
import { servingSchema } from '../records/stored-records.ts';
import { factsOf, h1, hash, serving, statusOf } from '../testing/three-nodes.ts';
import { peerReportSchema } from './agent-answers.ts';
import { factsSchema } from './node-facts.ts';
import { statusSchema } from './node-status.ts';

test.each([
  { leadsSwarm: 'yes' },
  { nodesReadAgoMs: null },
  { servedRanges: [{ session: 's' }] },
  { volumeClient: 7 },
  { certificate: { names: 'a' } },
  { audit: { at: '2027-01-01T00:00:00Z' } },
])('a status with %j is read without that field', (change) => {
  expect(statusSchema.parse({ ...statusOf(h1), ...change })).toStrictEqual(statusOf(h1));
});

test.each([
  { shutOut: { kind: 'node' } },
  { krillRefusal: 'no' },
  { krillDamage: ['a'] },
  { drained: 'yes' },
  { copyCount: '5' },
  { servingSinceMs: null },
  { installation: { by: 'archive', previous: null, change: {} } },
])('a status with %j is no answer, because it would look healthy without that field', (change) => {
  expect(statusSchema.parse({ ...statusOf(h1), ...change })).toBeNull();
});

test.each([{ leaving: 1 }, { routes: ['10.0.0.0/8'] }, { hasOwnGlusterTls: 'yes' }])(
  'facts with %j permit nothing',
  (change) => expect(factsSchema.parse({ ...factsOf(h1), ...change })).toBeNull(),
);

test('invalid evidence does not rule out a revert', () => {
  const report = { hasSeenKrill: 'yes', hasLostKrill: 0, hasFoundRevert: null };
  expect(peerReportSchema.parse(report)).toEqual({
    hasSeenKrill: false,
    hasLostKrill: true,
    hasFoundRevert: true,
  });
  const record = { because: null, order: null, needsSession: 0 };
  expect(reissueSchema.parse(record)?.needsSession).toBe(true);
});

test('a serving stack keeps its text, and so its hash', () => {
  const text = JSON.stringify({ spec: serving, hash });
  expect(JSON.stringify(servingSchema.parse(JSON.parse(text)))).toBe(text);
});

test.each([
  [{ kind: 'disk', disk: { path: '/', strain: 9, waitsMs: 0, usualMs: null } }, true],
  [{ kind: 'link', loses: 'all' }, true],
  [{ kind: 'of a later release', more: 1 }, true],
  [{ kind: 'disk' }, false],
])('a health report with the cause %j is valid: %s', (cause, isValid) => {
  const last = { nodes: [], times: 0, atMs: 0 };
  const report = {
    ...{ disks: [], brick: null, links: [], unheard: [], suspicions: [], drained: [] },
    ...{ isManager: true, hasKrill: false, proposal: null },
    memory: { held: null, last, readmissions: [], causes: [{ ...cause, nodes: [h1] }] },
  };
  expect(healthReportSchema.parse(report)).toEqual(isValid ? report : null);
});
