import { expect, test } from '@jest/globals';
import { variableOf } from './overrides.ts';
import { parseConfiguration } from './parse-configuration.ts';
import { allKeys, nodesAt } from './schema-tree.ts';

/** For each key, its value in the file and in the variable, and the mode that knows the key. */
const output: Readonly<Record<string, readonly [file: unknown, variable: unknown, mode?: string]>> =
  {
    domains: ['a.example', 'b.example'],
    'domains.krill': ['a.example', 'b.example'],
    'domains.rrdp': ['a.example', 'b.example'],
    'domains.rsync': ['a.example', 'b.example'],
    'uris.rrdpPath': ['/a/', '/'],
    'uris.notification': ['a.xml', 'notify'],
    'uris.rrdpPort': [3000, 8443],
    'uris.rsyncModule': ['a', 'b/c'],
    nodes: [
      ['10.0.0.1', '10.0.0.2'],
      ['10.0.0.1', '10.0.0.3'],
    ],
    'storage.replicas': ['all', 5],
    'storage.arbiter': ['10.0.0.1', '10.0.0.2'],
    'storage.allowTwo': [false, true],
    'storage.tls': [false, true],
    'storage.fastHeal': [false, true],
    'storage.shutOutDegraded': [false, true],
    managers: [3, 5],
    'krill.mode': ['testbed', 'third-party'],
    'krill.ca': ['a', 'b', 'own'],
    'krill.adminTokenFile': ['/a', '/b', 'own'],
    'krill.removeRefusedObjects': [true, false, 'own'],
    'krill.bgp': [true, false, 'own'],
    'krill.ignoredRoutes': [['10.0.0.0/8 => 1'], ['2001:db8::/32=>AS2'], 'own'],
    'krill.secretsFile': ['/a', '/b', 'own'],
    'krill.files': [['/a'], ['/b', '/c/d'], 'own'],
    'krill.cas': [1, 2, 'testbed'],
    'krill.roas': [1, 2, 'testbed'],
    'publication.mode': ['caching', 'files'],
    'publication.origin': ['https://a.example/', 'https://b.example/', 'caching'],
    'publication.notification': ['/a.xml', '/b/c.xml', 'caching'],
    'publication.originAuthority': ['/a', '/b', 'caching'],
    'publication.cacheDirectory': ['/a', '/b', 'caching'],
    'publication.cacheMiB': [100, 200, 'caching'],
    'publication.originName': ['a.example', 'b.example', 'mirror'],
    'publication.pollSeconds': [2, 60, 'mirror'],
    'serving.stayCurrent': [false, true],
    'serving.limitUnsentData': [false, true],
    'serving.waitForKrillSeconds': [0, 60],
    'tls.mode': ['own', 'private'],
    'tls.email': ['a@a.example', 'b@b.example', 'acme'],
    'tls.directory': ['https://a.example/d', 'https://b.example/d', 'acme'],
    'tls.authority': ['/a', '/b', 'acme'],
    'tls.dnsHook': ['/a', '/b', 'acme'],
    'tls.dnsWaitSeconds': [0, 300, 'acme'],
    'tls.dnsFollowCname': [false, true, 'acme'],
    'tls.eabKeyId': ['a', 'b', 'acme'],
    'tls.eabKeyFile': ['/a', '/b', 'acme'],
    'tls.certificate': ['/a', '/b', 'own'],
    'tls.key': ['/a', '/b', 'own'],
    'ports.http': [8001, 8002],
    'ports.https': [8001, 8002],
    'ports.rsync': [8001, 8002],
    'ports.balancers': [8001, 8002],
    'access.krill': [['10.0.0.0/8'], ['192.0.2.0/24', '::1']],
    'access.balancers': [['10.0.0.0/8'], ['192.0.2.0/24', '::1']],
    'access.monitoring': [['10.0.0.0/8'], ['192.0.2.0/24', '::1']],
    'proxy.url': ['http://a.example:1', 'http://[::1]:3128'],
    'proxy.except': [['a.example'], ['b.example', '10.0.0.1']],
    'nginx.http': ['a;', 'b;'],
    'nginx.server': ['a;', 'b;'],
    'rsync.maxConnections': [1, 2],
    'rsync.extra': ['a = 1', 'b = 2'],
    'retention.replacedSeconds': [100, 200],
    'hold.enabled': [false, true],
    'hold.percent': [10, 30],
    'hold.least': [1, 2],
    'hold.emptiedCas': [false, true],
    'hold.marginHours': [1, 2],
    'hold.passRenewals': [false, true],
    'hold.maxDelayMinutes': [0, 60],
    'publishers.independent': [false, true],
    'publishers.own': [['a'], ['b']],
    'limits.krillMiB': [3000, 4000],
    'limits.krillRsyncTreeMiB': [300, 400],
    'limits.nginxMiB': [300, 400],
    'limits.rsyncdMiB': [300, 400],
    'limits.krillsyncMiB': [300, 400],
    'backup.everyHours': [0, 12],
    'backup.keep': [3, 4],
    'backup.directory': ['/a', '/b'],
    'backup.remote': ['a:b', 's3:bucket/krill backups'],
    'backup.keepRemote': [0, 8],
    'log.level': ['info', 'debug'],
    'log.keepDays': [7, 8],
    'log.keepMiB': [3000, 4000],
    'log.remote': ['a:', 'b:'],
    'log.format': ['json', 'plain'],
  };

const keys = allKeys().filter((key) =>
  nodesAt(key.split('.')).some(({ type }) => type !== 'object'),
);

/** A valid map for each key to be put into. */
const maps: Readonly<Record<string, object>> = {
  domains: { krill: 'k.example', rrdp: 'k.example', rsync: 'k.example' },
  publication: { mode: 'caching', origin: 'https://c.example/' },
  tls: { mode: 'own', certificate: '/c', key: '/k' },
  // For the keys of this mode.
  acme: { email: 'a@a.example', eabKeyId: 'k', eabKeyFile: '/k' },
};

/** One name for all domains is read as three. */
const asRead = (key: string, value: unknown): unknown =>
  key === 'domains' ? { krill: value, rrdp: value, rsync: value } : value;

test.each(keys)(
  '%s: the variable overrides the file, and the file overrides the default',
  (key) => {
    const [inFile, inVariable, mode] = output[key] ?? [];
    const [map = '', below] = key.split('.');
    const around = { ...(maps[mode ?? ''] ?? maps[map]), ...(mode && { mode }) };
    const { domains, tls } = maps;
    const mirror = key === 'uris.notification' && {
      publication: { ...maps['publication'], mode: 'mirror' },
    };
    const document = {
      domains,
      tls,
      ...mirror,
      [map]: below ? { ...around, [below]: inFile } : inFile,
    };
    const file = { name: 'km.yaml', text: JSON.stringify(document) };
    const read = (environment: Readonly<Record<string, string>>): unknown => {
      const value = Reflect.get(parseConfiguration({ file, environment }), map);
      return below ? Reflect.get(Object(value), below) : value;
    };
    expect(read({})).toEqual(asRead(key, inFile));
    expect(read({ [variableOf(key)]: String(inVariable) })).toEqual(asRead(key, inVariable));
  },
);
