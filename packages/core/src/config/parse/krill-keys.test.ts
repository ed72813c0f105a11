import { expect, test } from '@jest/globals';
import { faults, parse } from '../../testing/smallest-configuration.ts';
import { configurationText } from './configuration-text.ts';
import { parseConfiguration } from './parse-configuration.ts';

const file = (more: string): string => `domains: example.net\ntls: { mode: private }\n${more}\n`;
const withSettings = (keys: string): string => file(`krill: { settings: { ${keys} } }`);

test("Krill's keys keep the types that YAML gives them", () => {
  const keys = 'a: 72, b: "72", c: true, d: 1.5, e: [{ slot: 0x10, name: no }]';
  const settings = { a: 72, b: '72', c: true, d: 1.5, e: [{ slot: 16, name: 'no' }] };
  expect(parse(withSettings(keys)).krill.settings).toEqual(settings);
});

test.each([
  ['data_dir: /srv', "data_dir: belongs to the cluster: Krill's data lies on the volume"],
  ['bgp_riswhois_enabled: true', 'belongs to the cluster: set krill.bgp instead'],
  ['admin_token: hidden', 'set krill.adminTokenFile instead'],
  ['signers: [{ keys_storage_uri: /k }]', 'signers.0.keys_storage_uri: belongs to the cluster'],
  ['signers: [{ user_pin: hidden }]', 'signers.0.user_pin: is a secret'],
  ['auth_openidconnect: { client_secret: hidden }', 'client_secret: is a secret'],
  ['auth_users: { joe: { password_hash: hidden } }', 'joe.password_hash: is a secret'],
  ['timing_roa_valid_weeks: ', 'has no value'],
  ['auth_openidconnect: { client_id: 123456789012345678901 }', 'put it in quotes'],
])('%s is refused with its place', (keys, message) => {
  const found = faults(withSettings(keys));
  expect(found).toEqual([expect.stringMatching(/^km.yaml:3:\d+ krill.settings\./)]);
  expect(found[0]).toContain(message);
  expect(found[0]).not.toContain('hidden');
});

test.each([
  ['proxy: { url: "http://joe:hidden@proxy:3128" }', 'without a password, found something else'],
  ['krill: { environment: { KRILL_ADMIN_TOKEN: hidden } }', "not that of Krill's token"],
  ['krill: { settings: client_secret = "hidden" }', 'a map of keys, found something else'],
  ['krill: { environment: { A: [b] } }', 'expected a text, found a list'],
  ['krill: { files: [/] }', 'an absolute path below /'],
  ['uris: { rrdpPath: /rrdp }', 'begins and ends with "/"'],
  ['uris: { rrdpPath: /a/../ }', 'begins and ends with "/"'],
  ['uris: { rrdpPort: 80 }', '80 is for ports.http already'],
  ['uris: { rrdpPort: 9655 }', '9655 is for the agent already'],
  ['uris: { rsyncModule: "a]" }', 'a name such as "repo"'],
  ['uris: { rsyncModule: ta }\nkrill: { mode: testbed }', "the test bed's anchor"],
])('%s is refused', (more, message) => {
  expect(faults(file(more))).toEqual([expect.stringContaining(message)]);
});

test('a written file gives the same settings, and loses a user that is gone', () => {
  const read = (text: string) => parseConfiguration({ file: { name: 'km.yaml', text } });
  const lines = 'nginx:\n  server: |\n    add_header A "b # c";\n    # <%= it %>';
  const users = (names: string) =>
    `${withSettings(`pin: "0123", auth_users: { ${names} }`)}${lines}\n`;
  const before = users('joe@a.net: { role: admin }, ann: { role: admin }');
  const wanted = read(users('joe@a.net: { role: readonly }'));
  expect(read(configurationText(wanted))).toEqual(wanted);
  expect(read(configurationText(wanted, before))).toEqual(wanted);
});
