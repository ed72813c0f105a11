import { describe, expect, test } from '@jest/globals';
import { configurationText } from './configuration-text.ts';
import { keyFault, parseConfiguration } from './parse-configuration.ts';

const parse = (text: string) => parseConfiguration({ file: { name: 'km.yaml', text } });

const plain = parse(
  '{ domains: rpki.example.net, krill: { ca: "64500" }, tls: { mode: private } }',
);
const rich = parse(`
domains: { krill: k.example.net, rrdp: r.example.net, rsync: s.example.net }
tls: { mode: own, certificate: /cert.pem, key: /cert.key }
access: { krill: [192.0.2.0/24] }
nodes: [10.0.0.1, 10.0.0.2, 10.0.0.3]
managers: 3
log: { level: info }
`);

describe('a new configuration file', () => {
  test('has the keys that matter, each with its purpose', () => {
    expect(configurationText(plain)).toMatchInlineSnapshot(`
"# "krillmanager init" applies this file.
# All keys: /opt/krillmanager/current/docs/configuration.md

# one name for Krill, RRDP and rsync; permanent with your own repository
domains: rpki.example.net

krill:
  # own: your CA and its repository; third-party: your CA, which publishes in
  # another operator's repository; repository: a publication server without a
  # CA; testbed: a trial with its own trust anchor. Permanent once Krill is
  # initialised
  mode: own
  # handle of the certificate authority
  ca: "64500"

tls:
  # private: certificates from the cluster's own TLS CA; acme: from a public
  # one, such as Let's Encrypt; own: your files
  mode: private
"
`);
  });

  test.each([
    ['plain', plain],
    ['rich', rich],
  ])('says the same when it is read: %s', (_, wanted) => {
    expect(parse(configurationText(wanted))).toEqual(wanted);
  });
});

const written = `# ours
domains: rpki.example.net   # one name
tls: { mode: private } # for now

# the logs
log:
  level:   debug # until Monday
`;

describe('a changed configuration file', () => {
  test('keeps its comments and its order', () => {
    expect(configurationText(rich, written)).toMatchInlineSnapshot(`
"# ours
domains:
  # name of Krill's user interface and API; permanent with your own repository
  krill: k.example.net
  # name in the RRDP URIs; permanent with your own repository
  rrdp: r.example.net
  # name in the rsync URIs; permanent with your own repository
  rsync: s.example.net
tls: { mode: own, certificate: /cert.pem, key: /cert.key } # for now

# the logs
log:
  level: info # until Monday

# addresses of all nodes, including this server; --slave-ips overrides it
nodes:
  - 10.0.0.1
  - 10.0.0.2
  - 10.0.0.3

# number of Swarm managers; if not set, 3, or 5 with seven nodes or more
managers: 3

access:
  # clients that may use Krill's user interface and API; an empty list allows
  # none
  krill:
    - 192.0.2.0/24
"
`);
  });

  test.each([
    ['plain', plain],
    ['rich', rich],
  ])('says the same when it is read: %s', (_, wanted) => {
    expect(parse(configurationText(wanted, written))).toEqual(wanted);
    expect(parse(configurationText(wanted, configurationText(rich)))).toEqual(wanted);
  });

  test('is the same text if no value changes', () => {
    expect(configurationText(parse(written), written)).toBe(written);
  });
});

test.each([
  ['domains.krill', 'rpki.example.net', {}, null],
  ['domains.krill', 'rpki_1', {}, 'expected a domain name, found "rpki_1"'],
  ['krill.ca', 'ta', {}, expect.stringMatching(/^expected a CA handle: .* found "ta"$/)],
  ['krill.ca', '64500', { krill: { mode: 'third-party' } }, null],
  ['tls.key', 'cert.key', { tls: { mode: 'own' } }, 'expected an absolute path, found "cert.key"'],
  ['access.krill', '192.0.2.0/24, 2001:db8::/32', {}, null],
  ['access.krill', 'all', {}, expect.stringContaining('found "all"')],
])('%s: %s', (key, text, beside, fault) => {
  expect(keyFault(key, text, beside)).toEqual(fault);
});
