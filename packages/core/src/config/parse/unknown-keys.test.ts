import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { parse } from '../../testing/smallest-configuration.ts';
import { configurationSchema } from '../schema.ts';
import { servicesOf } from '../service-settings.ts';
import { configurationJsonSchema, type SchemaNode } from './schema-tree.ts';
import { ignoredSettings, knownSettings } from './unknown-keys.ts';

const { shape } = configurationSchema;
/** A release without some sections, keys, modes and choices. */
const earlier = configurationSchema
  .omit({ hold: true, uris: true, nginx: true, proxy: true })
  .extend({
    krill: z.strictObject({ mode: z.literal('own'), ca: z.string() }),
    tls: z.union([z.strictObject({ mode: z.literal('private') }), shape.tls.options[2]]),
    rsync: z.strictObject({ maxConnections: z.int() }),
    storage: shape.storage.unwrap().extend({ replicas: z.literal([3, 5]) }),
  });
const schema = z.toJSONSchema(earlier, { io: 'input' }) as SchemaNode;

const settingsOf = (keys: object) => ({
  ...parse(JSON.stringify({ domains: 'example.net', tls: { mode: 'private' }, ...keys })),
  release: 'r',
  nodes: [],
});

test.each<[object, readonly string[]]>([
  [{}, []],
  [{ krill: { bgp: false, settings: {} }, hold: { percent: 20 } }, []],
  [{ hold: { percent: 30, enabled: false } }, ['hold.enabled', 'hold.percent']],
  [{ krill: { bgp: true, settings: { a: 1 } } }, ['krill.bgp', 'krill.settings']],
  [{ nginx: { server: 'a;' }, rsync: { extra: 'a' } }, ['nginx.server', 'rsync.extra']],
  [{ storage: { replicas: 'all' } }, ['storage.replicas: all']],
  [{ tls: { mode: 'acme', email: 'a@b.net' } }, ['tls.mode: acme', 'tls.email']],
])('of %j it would ignore %j', (keys, ignored) => {
  expect(ignoredSettings(settingsOf(keys), schema)).toEqual(ignored);
  expect(ignoredSettings(settingsOf(keys), configurationJsonSchema())).toEqual([]);
});

test('it gets settings that it can read as a configuration', () => {
  const settings = { ...settingsOf({ krill: { bgp: false } }), defaultsVersion: 2 };
  const known = knownSettings(settings, schema);
  expect(earlier.safeParse(servicesOf(settings)).success).toBe(false);
  expect(earlier.safeParse(servicesOf(known)).error).toBeUndefined();
  expect(knownSettings(settings, configurationJsonSchema())).toEqual(settings);
});
