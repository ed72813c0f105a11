import { expect, test } from '@jest/globals';
import { specHash } from '../services/container-spec.ts';
import { krillSpec } from '../services/krill.ts';
import { release, settings } from '../testing/three-nodes.ts';
import { defaultsVersion, listFormerDefaults, withTodaysDefaults } from './changed-defaults.ts';
import { overlay } from './parse/overrides.ts';
import { configurationSchema } from './schema.ts';
import { serviceSettings } from './service-settings.ts';
import type { ClusterSettings } from './settings.ts';

const { defaultsVersion: _, ...unversioned } = settings as ClusterSettings;
const oldest: ClusterSettings = { ...unversioned, krill: { mode: 'own', ca: 'ca' } };
const [cleartext, encrypted] = [{ isOn: false }, { isOn: true }];
const namesOf = (...given: Parameters<typeof listFormerDefaults>) =>
  listFormerDefaults(...given).map(({ name }) => name);

test('the oldest cluster has 14 former defaults, of which TLS is the last', () => {
  expect(namesOf(oldest, cleartext)).toHaveLength(14);
  expect(namesOf(oldest, cleartext).at(-1)).toBe('storageTls');
  expect(namesOf({ ...oldest, defaultsVersion: 6 }, encrypted)).toEqual(['holdEmptiedCas']);
});

test('the version decides about all of them but TLS', () => {
  expect(namesOf(withTodaysDefaults(oldest), encrypted)).toEqual([]);
  expect(namesOf(withTodaysDefaults(oldest), cleartext)).toEqual(['storageTls']);
});

test("GlusterFS with the operator's own certificates is not listed", () => {
  expect(namesOf(withTodaysDefaults(oldest), null)).toEqual([]);
});

test('each listed key can be set, and then its default is not listed', () => {
  const keys = listFormerDefaults(oldest, cleartext).flatMap(({ keys, former, value }) =>
    keys.map((key) => ({ path: key.split('.'), value: former ?? value, from: key })),
  );
  const file = { domains: 'example.net', tls: { mode: 'private' }, krill: oldest.krill };
  const services = serviceSettings(configurationSchema.parse(overlay(file, keys)));
  expect(namesOf({ ...oldest, ...services }, cleartext)).toEqual(['maxUriLength', 'pruneCopies']);
});

test('of two keys, the one that is not set is still listed', () => {
  const krill = { ...oldest.krill, settings: { rrdp_delta_files_max_seconds: 7200 } };
  expect(listFormerDefaults({ ...oldest, krill }, null)).toContainEqual(
    expect.objectContaining({ keys: ['krill.settings.rrdp_delta_files_min_seconds'] }),
  );
});

test('what has no effect is not listed', () => {
  const testbed = { ...oldest, krill: { mode: 'testbed', cas: 1, roas: 1 } } as const;
  expect(namesOf(testbed, null)).not.toContain('bgp');
  const { publication } = serviceSettings(
    configurationSchema.parse({
      domains: 'example.net',
      tls: { mode: 'private' },
      publication: { mode: 'mirror', origin: 'https://origin.example/rrdp/' },
    }),
  );
  expect(namesOf({ ...oldest, ...(publication && { publication }) }, cleartext)).toEqual([]);
});

test('the version of a later release is not lowered', () => {
  const later = { ...oldest, defaultsVersion: defaultsVersion + 1 };
  expect(withTodaysDefaults(later)).toEqual(later);
});

test('Krill restarts for the defaults without a key, and not for those that it does not read', () => {
  const hashWith = (version: number) =>
    specHash(krillSpec(release, 'id', { ...oldest, defaultsVersion: version }));
  expect(hashWith(4)).not.toBe(hashWith(5));
  expect(hashWith(5)).toBe(hashWith(defaultsVersion));
});
