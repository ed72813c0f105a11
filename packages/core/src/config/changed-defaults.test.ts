import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import type { VolumeState } from '../ports/storage-pool.ts';
import { settings } from '../testing/three-nodes.ts';
import {
  type ChangedDefault,
  changedDefaults,
  defaultsVersion,
  releaseOfDefaults,
} from './changed-defaults.ts';
import { describeMissingDefaults } from './missing-defaults.ts';
import { overlay } from './parse/overrides.ts';
import { granularHealOption, healOptions, tlsOptions } from './policy.ts';
import { configurationSchema } from './schema.ts';
import { serviceSettings } from './service-settings.ts';

const rows: readonly ChangedDefault[] = Object.values(changedDefaults);
const oldVolume: VolumeState = {
  name: 'v',
  status: 'started',
  replica: 3,
  bricks: [],
  options: {},
};
const newVolume = {
  ...oldVolume,
  options: { ...tlsOptions, ...healOptions, [granularHealOption]: 'on' },
};
const oldest = { ...settings, krill: { mode: 'own', ca: 'ca' }, defaultsVersion: 1 } as const;

test('a new cluster lacks nothing, and the oldest one everything', () => {
  expect(describeMissingDefaults({ ...oldest, defaultsVersion }, newVolume)).toEqual([]);
  expect(describeMissingDefaults(oldest, oldVolume)).toHaveLength(rows.length);
});

test('the schema accepts the advice, and a cluster that follows it lacks only what has no key', () => {
  const advice = rows.flatMap(({ keys, value }) =>
    keys.map((key) => ({ path: key.split('.'), value, from: key })),
  );
  const file = { domains: 'example.net', tls: { mode: 'private' }, krill: oldest.krill };
  const services = serviceSettings(configurationSchema.parse(overlay(file, advice)));
  expect(describeMissingDefaults({ ...oldest, ...services }, newVolume)).toEqual([
    expect.stringMatching(/^URIs .*: only in a new cluster$/),
    expect.stringMatching(/^Copies .*: only in a new cluster$/),
  ]);
});

test('without an answer of glusterd, a property of the volume is unknown', () => {
  expect(describeMissingDefaults(oldest, null)).toContain(
    'GlusterFS uses TLS: unknown, glusterd does not answer',
  );
});

/** With KRILLMANAGER_WRITE=1, the test writes the table instead of comparing it. */
test('the manual has the table of all changed defaults', () => {
  const file = 'docs/upgrading.md';
  const [begin, end] = ['<!-- defaults -->', '<!-- end of defaults -->'];
  const lines = rows.map(({ since, effect, page, keys, value }) => {
    const remedy = keys.map((key) => `\`${key}: ${value}\``).join(', ') || 'no key';
    return `| ${releaseOfDefaults[since]} | [${effect}](${page}) | ${remedy} |`;
  });
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(begin);
  const current = text.replace(new RegExp(`${begin}[\\s\\S]*${end}`), () =>
    [begin, '| since | default | switch it on |', '|---|---|---|', ...lines, end].join('\n'),
  );
  if (process.env['KRILLMANAGER_WRITE'] === '1') writeFileSync(file, current);
  else expect(text).toBe(current);
});
