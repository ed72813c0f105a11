import { expect, test } from '@jest/globals';
import { parseConfiguration } from '../config/parse/parse-configuration.ts';
import { cachingView } from './caching.ts';

const resolvConf = `# nameserver 192.0.2.9
nameserver 192.0.2.53\r
nameserver fe80::1%eth0
nameserver\t2001:db8::53 # second
`;
const both = ['192.0.2.53', '[2001:db8::53]'];

test.each([
  ['ps.example.net', '', both],
  ['ps.example.net', '# 192.0.2.1 ps.example.net\n192.0.2.2 old.ps.example.net', both],
  ['PS.example.net', '192.0.2.1\tps ps.Example.net\r\n', []],
  ['ps', '', []],
  ['192.0.2.1', '', []],
])('the origin %s, with %j in /etc/hosts, is looked up at %j', (host, hosts, nameServers) => {
  const text = `domains: rrdp.example.net
tls: { mode: own, certificate: /a.pem, key: /a.key }
publication: { mode: caching, origin: "https://${host}/rrdp/" }`;
  const configuration = parseConfiguration({ file: { name: 'caching.yaml', text } });
  expect(cachingView(configuration, { hosts, resolvConf }).origin.nameServers).toEqual(nameServers);
});
