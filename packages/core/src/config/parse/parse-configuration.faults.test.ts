import { describe, expect, test } from '@jest/globals';
import { fault, faults, smallest } from '../../testing/smallest-configuration.ts';

describe('a faulty configuration', () => {
  test('shows every fault at once, each with its place', () => {
    const text = `domains:
  krill: krill_.example.net
  rrdp: -rrdp.example.net
krill:
  mode: testbed
  cas: 0
  roas: many
tls:
  mode: none
rsync:
  maxConnections: 1.5
colour: 1
`;
    expect(faults(text)).toEqual([
      'km.yaml:2:3 domains.rsync: is missing: expected a domain name',
      'km.yaml:2:10 domains.krill: expected a domain name, found "krill_.example.net"',
      'km.yaml:3:9 domains.rrdp: expected a domain name, found "-rrdp.example.net"',
      'km.yaml:6:8 krill.cas: expected a whole number from 1 to 1000, found 0',
      'km.yaml:7:9 krill.roas: expected a whole number from 1 to 100, found "many"',
      'km.yaml:9:9 tls.mode: expected "private", "acme" or "own", found "none"',
      'km.yaml:11:19 rsync.maxConnections: expected a whole number from 1 to 10000, found 1.5',
      'km.yaml:12:1 colour: is not known here; known are domains, uris, nodes, storage, managers, krill, publication, serving, tls, ports, access, proxy, nginx, rsync, retention, hold, publishers, limits, backup, log',
    ]);
  });

  test('shows conflicts between keys that are valid by themselves', () => {
    const text = `domains: no_name
nodes: [10.0.0.1, 10.0.0.1]
managers: 3
ports: { http: 443 }
limits: { krillMiB: 512 }
storage: { arbiter: 10.0.0.9 }
tls: { mode: private }
publication: { mode: caching, origin: "https://ps.example/" }
`;
    expect(faults(text)).toEqual([
      'km.yaml:1:10 domains: expected a domain name or a map of keys, found "no_name"',
      'km.yaml:2:19 nodes.1: 10.0.0.1 appears twice',
      'km.yaml:3:11 managers: 3 is more than the 2 nodes',
      'km.yaml:4:16 ports.http: 443 is for ports.https already',
      'km.yaml:5:9 limits.krillRsyncTreeMiB: must be at least 256 MiB less than limits.krillMiB, 512',
      'km.yaml:6:21 storage.arbiter: 10.0.0.9 is not one of the nodes',
      'km.yaml:7:14 tls.mode: expected "own": a caching server shows a certificate that you give it',
    ]);
  });

  test.each([
    [
      'an unknown key below',
      smallest.replace('mode: own', 'mode: own\n  cass: 3'),
      /^km\.yaml:7:3 krill\.cass: is not known here; did you mean krill\.ca\?$/,
    ],
    ['an unknown mode', smallest.replace('mode: own', 'mode: owm'), /^km\.yaml:6:9 krill\.mode: /],
    [
      'a list for a map',
      smallest.replace('tls:\n  mode: private', 'tls: [private]'),
      /^km\.yaml:7:6 tls: expected a map of keys, found a list$/,
    ],
    [
      'a key that another mode knows',
      smallest.replace('mode: own', 'mode: own\n  cas: 3'),
      /^km\.yaml:7:3 krill\.cas: is not known with krill\.mode: "own"$/,
    ],
    [
      'a key that has its place elsewhere',
      `${smallest}maxConnections: 3\n`,
      /^km\.yaml:9:1 maxConnections: is not known here; did you mean rsync\.maxConnections\?$/,
    ],
    [
      'a key and its map in one word',
      `${smallest}loglevel: info\n`,
      /^km\.yaml:9:1 loglevel: is not known here; did you mean log\.level\?$/,
    ],
    [
      'a key in the spelling of other programs',
      smallest.replace('mode: own', 'mode: own\n  admin_token: /token'),
      /^km\.yaml:7:3 krill\.admin_token: is not known here; did you mean krill\.adminTokenFile\?$/,
    ],
    [
      'an address that is none',
      `${smallest}nodes: [10.0.0.1, server2]\n`,
      /^km\.yaml:9:19 nodes\.1: expected the IPv4 or IPv6 address of a server, found "server2"$/,
    ],
    [
      'an address that no server has',
      `${smallest}nodes: [10.0.0.1, 127.0.0.1]\n`,
      /^km\.yaml:9:19 nodes\.1: expected the IPv4 or IPv6 address of a server, found "127\.0\.0\.1"$/,
    ],
    [
      'an address that appears twice',
      `${smallest}nodes: [10.0.0.1, 10.0.0.1]\n`,
      /^km\.yaml:9:19 nodes\.1: 10\.0\.0\.1 appears twice$/,
    ],
    [
      'an rsync tree that leaves Krill nothing',
      `${smallest}limits: { krillMiB: 512 }\n`,
      /^km\.yaml:9:9 limits\.krillRsyncTreeMiB: must be at least 256 MiB less than/,
    ],
    [
      'a number of copies that nobody keeps',
      `${smallest}storage: { replicas: 4 }\n`,
      /^km\.yaml:9:22 storage\.replicas: expected 3, 5 or "all", found 4$/,
    ],
    [
      'an arbiter that is no node',
      `${smallest}nodes: [10.0.0.1, 10.0.0.2]\nstorage: { arbiter: 10.0.0.3 }\n`,
      /^km\.yaml:10:21 storage\.arbiter: 10\.0\.0\.3 is not one of the nodes$/,
    ],
    [
      'an arbiter among five copies',
      `${smallest}storage: { arbiter: 10.0.0.3, replicas: 5 }\n`,
      /^km\.yaml:9:21 storage\.arbiter: needs storage\.replicas: 3$/,
    ],
    [
      'more managers than nodes',
      `${smallest}nodes: [10.0.0.1, 10.0.0.2]\nmanagers: 3\n`,
      /^km\.yaml:10:11 managers: 3 is more than the 2 nodes$/,
    ],
    [
      'a port for two',
      `${smallest}ports: { http: 443 }\n`,
      /^km\.yaml:9:16 ports\.http: 443 is for ports\.https already$/,
    ],
    [
      'a port of the cluster',
      `${smallest}ports: { rsync: 9655 }\n`,
      /^km\.yaml:9:17 ports\.rsync: 9655 is for the agent already$/,
    ],
    [
      'a port that is none',
      `${smallest}ports: { htps: 65536 }\n`,
      /^km\.yaml:9:10 ports\.htps: is not known here; did you mean ports\.https\?$/,
    ],
    [
      'one name for all that is none',
      smallest.replace(/domains:.*?krill:\n/s, 'domains: no_name\nkrill:\n'),
      /^km\.yaml:1:10 domains: expected a domain name.*, found "no_name"$/,
    ],
    [
      'no node',
      `${smallest}nodes: []\n`,
      /^km\.yaml:9:8 nodes: expected a list of 1 to 64 addresses, found 0$/,
    ],
    [
      'more nodes than there can be',
      `${smallest}nodes: [${Array.from({ length: 65 }, (_, at) => `10.0.0.${at + 1}`)}]\n`,
      /^km\.yaml:9:8 nodes: expected a list of 1 to 64 addresses, found 65, and the limit is 64$/,
    ],
    [
      'an address for a name',
      smallest.replace('krill.example.net', '192.0.2.1'),
      /^km\.yaml:2:10 domains\.krill: expected a domain name, found "192\.0\.2\.1"$/,
    ],
    [
      'a name that means something else everywhere',
      smallest.replace('krill.example.net', 'LOCALHOST'),
      /^km\.yaml:2:10 domains\.krill: expected a domain name, found "LOCALHOST"$/,
    ],
    [
      'a token in the place of its file',
      smallest.replace('mode: own', 'mode: own\n  adminTokenFile: s3cret-s3cret-s3cret'),
      /^km\.yaml:7:19 krill\.adminTokenFile: expected an absolute path, found something else$/,
    ],
    [
      'a key in the place of its file',
      smallest.replace(
        'mode: private',
        'mode: own\n  certificate: /a.pem\n  key: |\n    -----BEGIN PRIVATE KEY-----\n    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg',
      ),
      /^km\.yaml:10:8 tls\.key: expected an absolute path, found something else$/,
    ],
  ])('with %s', (_what, text, expected) => {
    expect(faults(text)).toEqual([expect.stringMatching(expected)]);
  });

  test('is a usage error with a hint', () => {
    const { exitCode, hint, message } = fault('');
    expect({ exitCode, hint }).toEqual({ exitCode: 2, hint: expect.stringContaining('correct') });
    expect(message).toMatch(/^km\.yaml is not valid:\n/);
  });
});
