import { describe, expect, test } from '@jest/globals';
import { cachingView } from '../../services/caching.ts';
import { parse, smallest } from '../../testing/smallest-configuration.ts';
import { usualSettings } from '../service-settings.ts';
import { configurationYaml, parseConfiguration } from './parse-configuration.ts';

describe('a valid configuration', () => {
  test('has defaults for missing keys', () => {
    expect(parse(smallest)).toEqual({
      domains: {
        krill: 'krill.example.net',
        rrdp: 'rrdp.example.net',
        rsync: 'rsync.example.net',
      },
      krill: { mode: 'own', ca: 'ca' },
      ...usualSettings,
    });
  });

  test.each([
    ['mode: own\n  ca: Example-1', { mode: 'own', ca: 'Example-1' }],
    ['mode: third-party', { mode: 'third-party', ca: 'ca' }],
    ['mode: testbed', { mode: 'testbed', cas: 10, roas: 10 }],
    ['mode: testbed\n  cas: 1\n  roas: 100', { mode: 'testbed', cas: 1, roas: 100 }],
  ])('%s', (lines, krill) => {
    expect(parse(smallest.replace('mode: own', lines)).krill).toEqual(krill);
  });

  test.each<[string, object]>([
    ['storage: { replicas: all }', { storage: { replicas: 'all' } }],
    ['storage: { replicas: 5 }\nmanagers: 5', { storage: { replicas: 5 }, managers: 5 }],
    [
      'nodes: [10.0.0.1, 10.0.0.2, 10.0.0.3]\nstorage: { arbiter: 10.0.0.3 }',
      { storage: { replicas: 3, arbiter: '10.0.0.3' } },
    ],
    ['storage: { allowTwo: true }', { storage: { replicas: 3, allowTwo: true } }],
    ['ports: { https: 8443 }', { ports: { http: 80, https: 8443, rsync: 873, balancers: 9443 } }],
  ])('may hold %s', (lines, settings) => {
    expect(parse(`${smallest}${lines}\n`)).toMatchObject(settings);
  });

  test('may limit the number of rsync clients', () => {
    expect(parse(`${smallest}rsync: { maxConnections: 9 }`).rsync.maxConnections).toBe(9);
    expect(parse(`${smallest}rsync: {}`).rsync.maxConnections).toBe(200);
  });

  test('may describe a cache in front of another publication server', () => {
    const text = `domains: rrdp.example
tls: { mode: own, certificate: /etc/tls/c.pem, key: /etc/tls/k.pem }
publication: { mode: caching, origin: "https://ps.example:8443/a/rrdp/" }
`;
    const view = cachingView(parseConfiguration({ file: { name: 'km.yaml', text } }));
    expect(view).toMatchObject({
      name: 'rrdp.example',
      notification: { directory: '/rrdp/', file: 'notification.xml' },
      certificate: '/etc/tls/c.pem',
      origin: {
        host: 'ps.example',
        port: 8443,
        path: '/a/rrdp/',
        authority: '/etc/ssl/certs/ca-certificates.crt',
      },
      cache: { directory: '/var/cache/nginx-rrdp', mebibytes: 4096 },
    });
    expect(() =>
      cachingView(parseConfiguration({ file: { name: 'km.yaml', text: smallest } })),
    ).toThrow('not for a caching server');
  });

  test.each([
    ['http://ps.example/rrdp/', 'an https URI that ends in /'],
    ['https://ps.example/rrdp', 'an https URI that ends in /'],
    ['https://ps.example/x; }/', 'an https URI that ends in /'],
    ['https://ps.example/a/../b?/', 'an https URI that ends in /'],
  ])('of a cache has no origin such as %s', (origin, expected) => {
    const text = `domains: a.example\ntls: { mode: private }\npublication: { mode: caching, origin: "${origin}" }\n`;
    expect(() => parseConfiguration({ file: { name: 'km.yaml', text } })).toThrow(expected);
  });

  test.each([
    ['/notification.xml', '/', 'notification.xml'],
    ['/a/rrdp/notify.xml', '/a/rrdp/', 'notify.xml'],
  ])('of a cache may have its notification at %s', (notification, directory, file) => {
    const text = `domains: a.example
tls: { mode: own, certificate: /c, key: /k }
publication: { mode: caching, origin: "https://ps.example/", notification: ${notification} }
`;
    const view = cachingView(parseConfiguration({ file: { name: 'km.yaml', text } }));
    expect(view.notification).toEqual({ directory, file });
  });

  test.each(['notification.xml', '/a/', '/../a.xml', '/a.xml;', '/a//b.xml'])(
    'of a cache has no notification at %s',
    (notification) => {
      const text = `domains: a.example
tls: { mode: private }
publication: { mode: caching, origin: "https://ps.example/", notification: "${notification}" }
`;
      expect(() => parseConfiguration({ file: { name: 'km.yaml', text } })).toThrow(
        'expected an absolute path that ends in .xml',
      );
    },
  );

  test('may list the clients of Krill and the trusted load balancers', () => {
    const given = 'access: { krill: [192.0.2.0/24, "2001:db8::1"], balancers: [198.51.100.7] }';
    expect(parse(`${smallest}${given}`).access).toEqual({
      krill: ['192.0.2.0/24', '2001:db8::1'],
      balancers: ['198.51.100.7'],
      monitoring: [],
    });
    expect(() => parse(`${smallest}access: { krill: [everybody] }`)).toThrow(
      'expected an address or a network such as 192.0.2.0/24, found "everybody"',
    );
  });

  test('may use one domain name for all, in upper or lower case', () => {
    const one = smallest.replaceAll(/: \w+\.example\.net/g, ': RPKI.Example.net');
    const name = 'rpki.example.net';
    expect(parse(one).domains).toEqual({ krill: name, rrdp: name, rsync: name });
  });

  test('may use comments, anchors and JSON', () => {
    expect(parse(JSON.stringify(parse2(smallest)))).toEqual(parse(smallest));
    const anchored = smallest
      .replace('krill: krill.example.net', 'krill: &name a.example # ours')
      .replace('rrdp: rrdp.example.net', 'rrdp: *name');
    expect(parse(anchored).domains.rrdp).toBe('a.example');
  });
});

/** The parts of a configuration that the example file contains. */
const parse2 = (text: string) => {
  const { domains, krill, tls } = parse(text);
  return { domains, krill, tls };
};

test('krill.mode may be missing if other keys of krill are set', () => {
  const text = 'domains: a.example\nkrill: { ca: mine }\ntls: { mode: private }\n';
  expect(parse(text).krill).toEqual({ mode: 'own', ca: 'mine' });
});

test('a printed configuration can be read again without a change', () => {
  const found = parseConfiguration({ file: { name: 'km.yaml', text: smallest } });
  const text = configurationYaml(found);
  expect(parseConfiguration({ file: { name: 'km.yaml', text } })).toEqual(found);
});
