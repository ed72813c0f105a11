import { afterEach, describe, expect, test } from '@jest/globals';
import { type ClusterSettings, onVolume, parseIp, usualSettings } from '@krillmanager/core';
import { contextHere } from '../testing/this-machine.ts';
import { requestedSettings } from './requested-settings.ts';

const files = { read: async () => null } as never;
const current: ClusterSettings = {
  ...usualSettings,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'own', certificate: '/of/another/node.pem', key: '/of/another/node.key' },
  restarts: { nginx: 2 },
  release: '1.0.0-x',
  nodes: ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp),
};
const { release: _, nodes: __, restarts: ___, ...services } = current;
const request = (settings: ClusterSettings) =>
  requestedSettings(contextHere({}, { files }), settings, null);

// The machine that runs the tests has no configuration file.
describe('without a file a formed cluster', () => {
  const variable = 'KRILLMANAGER_TLS_MODE';
  const name = 'KRILLMANAGER_DOMAINS_RRDP';
  afterEach(() => {
    delete process.env[variable];
    delete process.env[name];
  });

  test('stays as it is, and the pair on the volume is not asked for again', async () => {
    const kept = { services, given: {}, restarts: { nginx: 2 }, nodes: null, text: null };
    expect(await request(current)).toEqual(kept);
  });

  test('has its certificate checked again if the names change', async () => {
    process.env[name] = 'other.lab';
    await expect(request(current)).rejects.toHaveProperty(
      'findings.0.message',
      expect.stringContaining('cannot read /of/another/node.pem'),
    );
  });

  test('takes what the environment says', async () => {
    process.env[variable] = 'private';
    const { services: wanted, given } = await request(current);
    expect({ wanted, given }).toEqual({
      wanted: { ...services, tls: { mode: 'private' } },
      given: {},
    });
  });
});

test.each<readonly [string, readonly string[], number]>([
  ['stays where its administrator has a token', [onVolume.krillToken, onVolume.krillSentinel], 0],
  ['starts anew where that is lost, and another one is made', [onVolume.krillSentinel], 1],
  ['does not run yet where it has no place', [], 0],
])('Krill %s', async (_what, lying, restarts) => {
  const volume = { read: async (path: string) => (lying.includes(path) ? 'content' : null) };
  const wanted = await requestedSettings(
    contextHere({}, { files: volume as never }),
    current,
    null,
  );
  expect(wanted.restarts?.krill ?? 0).toBe(restarts);
});
