import { describe, expect, test } from '@jest/globals';
import { smallest } from '../../testing/smallest-configuration.ts';
import { serviceSettings, usualSettings } from '../service-settings.ts';
import { parseConfiguration } from './parse-configuration.ts';

describe('a value from another source', () => {
  const file = { name: 'km.yaml', text: smallest };
  const environment = {
    KRILLMANAGER_DOMAINS: 'one.example',
    KRILLMANAGER_DOMAINS_RSYNC: 'rsync.example',
    KRILLMANAGER_KRILL_CA: '17',
    KRILLMANAGER_LIMITS_KRILL_RSYNC_TREE_MIB: '900',
    KRILLMANAGER_NODES: '10.0.0.1, 10.0.0.2',
    KRILLMANAGER_STORAGE_REPLICAS: '5',
    KRILLMANAGER_STORAGE_ALLOW_TWO: 'true',
    KRILLMANAGER_PORTS_HTTPS: '8443',
    KRILLMANAGER_LAB: '1',
  };
  const flags = [{ path: ['tls'], value: { mode: 'private' }, from: '--private' }];

  test('the environment overrides the file', () => {
    const found = parseConfiguration({ file, environment });
    expect(found).toMatchObject({
      domains: { krill: 'one.example', rrdp: 'one.example', rsync: 'rsync.example' },
      krill: { ca: '17' },
      limits: { krillRsyncTreeMiB: 900 },
      nodes: ['10.0.0.1', '10.0.0.2'],
      storage: { replicas: 5, allowTwo: true },
      ports: { http: 80, https: 8443 },
    });
  });

  test('a flag overrides the environment', () => {
    const own = 'domains: a.example\ntls: { mode: own, certificate: /c, key: /k }\n';
    const sources = { file: { name: 'km.yaml', text: own }, environment: {}, flags };
    expect(parseConfiguration(sources).tls).toEqual({ mode: 'private' });
    const odd = { KRILLMANAGER_TLS_MODE: 'odd' };
    expect(parseConfiguration({ ...sources, environment: odd }).tls).toEqual({ mode: 'private' });
  });

  test('may set another mode than the file: keys that do not belong to it are ignored', () => {
    const text = `domains: a.example
krill: { mode: own, ca: mine }
tls: { mode: own, certificate: /c, key: /k }
`;
    const request = { KRILLMANAGER_TLS_MODE: 'private', KRILLMANAGER_KRILL_MODE: 'testbed' };
    const found = parseConfiguration({ file: { name: 'km.yaml', text }, environment: request });
    expect(found.tls).toEqual({ mode: 'private' });
    expect(found.krill).toEqual({ mode: 'testbed', cas: 10, roas: 10 });
    const same = parseConfiguration({
      file: { name: 'km.yaml', text },
      environment: { KRILLMANAGER_KRILL_MODE: 'third-party', KRILLMANAGER_TLS_KEY: '/other' },
    });
    expect(same.krill).toEqual({ mode: 'third-party', ca: 'mine' });
    expect(same.tls).toEqual({ mode: 'own', certificate: '/c', key: '/other' });
  });

  test('may set one of three domains; the others keep their defaults', () => {
    const found = parseConfiguration({
      file: null,
      environment: { KRILLMANAGER_DOMAINS_KRILL: 'x.example' },
      flags,
      defaults: { domains: 'host.example' },
    });
    const name = 'host.example';
    expect(found.domains).toEqual({ krill: 'x.example', rrdp: name, rsync: name });
  });

  test('may be an empty list', () => {
    const nobody = { KRILLMANAGER_ACCESS_KRILL: '' };
    expect(parseConfiguration({ file, environment: nobody }).access.krill).toEqual([]);
    const none = { KRILLMANAGER_NODES: ' ' };
    expect(() => parseConfiguration({ file, environment: none })).toThrow(
      'KRILLMANAGER_NODES nodes: expected a list of 1 to 64 addresses, found 0',
    );
  });

  test('is reported if it is only the beginning of other variables', () => {
    expect(() =>
      parseConfiguration({ file, environment: { KRILLMANAGER_TLS: 'private' } }),
    ).toThrow(
      'KRILLMANAGER_TLS: takes no value; use KRILLMANAGER_TLS_MODE, KRILLMANAGER_TLS_EMAIL',
    );
  });

  test('is reported if it is an option and not a key', () => {
    const options = { KRILLMANAGER_SLAVE_IPS: '10.0.0.2', KRILLMANAGER_PRIVATE: '1' };
    expect(() => parseConfiguration({ file, environment: options })).toThrow(
      /SLAVE_IPS: is not a variable; use KRILLMANAGER_NODES, .*\n.*use KRILLMANAGER_TLS_MODE=private/,
    );
  });

  test('is enough without a file', () => {
    const defaults = { domains: 'host.example' };
    const found = parseConfiguration({ file: null, flags, defaults });
    expect(serviceSettings(found)).toEqual({
      domains: { krill: 'host.example', rrdp: 'host.example', rsync: 'host.example' },
      krill: { mode: 'own', ca: 'ca' },
      ...usualSettings,
    });
  });

  test('is reported if its name or its value is wrong', () => {
    const wrong = { KRILLMANAGER_LOG_LEVEL: 'loud', KRILLMANAGER_KRILL_MOOD: 'own' };
    expect(() => parseConfiguration({ file, environment: wrong })).toThrow(
      [
        '  KRILLMANAGER_KRILL_MOOD: did you mean KRILLMANAGER_KRILL_MODE?',
        '  KRILLMANAGER_LOG_LEVEL log.level: expected "error", "warn", "info" or "debug", found "loud"',
      ].join('\n'),
    );
  });
});
