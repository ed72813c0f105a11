import { expect, test } from '@jest/globals';
import { parse } from 'smol-toml';
import { readKrillConf } from './krill-conf.ts';

test('the PIN of a signer is a secret, and its library is a file', () => {
  const conf = readKrillConf(
    `service_uri = "https://ca.example.net:3000/"
     [[signers]]
     type = "PKCS#11"
     name = "Safe"
     lib_path = "/usr/lib/vendor.so"
     user_pin = "1234"`,
    'krill.conf',
  );
  expect(conf).toMatchObject({
    name: 'ca.example.net',
    files: ['/usr/lib/vendor.so'],
    token: null,
  });
  expect(conf.settings).toEqual({
    signers: [{ type: 'PKCS#11', name: 'Safe', lib_path: '/usr/lib/vendor.so' }],
  });
  expect(parse(conf.secrets ?? '')).toMatchObject({
    signers: [{ name: 'Safe', user_pin: '1234' }],
  });
});

test('a short token stays behind, with the reason', () => {
  expect(readKrillConf('auth_token = "secret"', 'krill.conf')).toMatchObject({
    token: null,
    secrets: null,
    left: [['auth_token', expect.stringContaining('16 printable')]],
  });
});

test('a fault has its place, and no secret', () => {
  expect(() => readKrillConf('\nadmin_token = “secret”', 'k.conf')).toThrow(
    /^k.conf:2:\d+ is not valid TOML$/,
  );
});

test('keys of earlier Krills are renamed, or stay behind', () => {
  const { settings, left, isBgpOff } = readKrillConf(
    `bgp_risdumps_v4_uri = "https://dumps.example.net/4.gz"
     bgp_api_cache_duration = 5
     bgp_risdumps_enabled = true
     retention_archive = false
     auth_policies = []`,
    'krill.conf',
  );
  expect(settings).toEqual({ bgp_riswhois_v4_uri: 'https://dumps.example.net/4.gz' });
  expect(left.map(([key]) => key)).toEqual([
    'bgp_api_cache_duration',
    'bgp_risdumps_enabled',
    'retention_archive',
    'auth_policies',
  ]);
  expect(isBgpOff).toBe(false);
});
