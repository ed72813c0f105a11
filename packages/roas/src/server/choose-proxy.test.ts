import { expect, test } from '@jest/globals';
import { chooseProxy } from './choose-proxy.ts';

const proxyOf = (environment: Record<string, string>, host = 'krill.example.net') =>
  chooseProxy(`https://${host}/`, environment)?.href;

test.each([
  [{ HTTPS_PROXY: 'proxy:3128' }, 'http://proxy:3128/'],
  [{ HTTPS_PROXY: 'proxy' }, 'http://proxy:1080/'],
  [{ HTTPS_PROXY: 'http://proxy:80/' }, 'http://proxy/'],
  [{ HTTPS_PROXY: 'https://ci:a%23b@proxy' }, 'https://ci:a%23b@proxy/'],
  [{ HTTPS_PROXY: 'upper:1', https_proxy: 'lower:1' }, 'http://lower:1/'],
  [{ https_proxy: '', ALL_PROXY: 'all:1' }, 'http://all:1/'],
  [{ http_proxy: 'plain:1' }, undefined],
])('%j is the proxy %s', (environment, proxy) => expect(proxyOf(environment)).toBe(proxy));

test.each([
  ['example.net', 'krill.example.net', true],
  ['other, .Example.net.', 'example.net', true],
  ['other example.net', 'example.net.', true],
  ['ample.net', 'example.net', false],
  ['*.example.net', 'krill.example.net', false],
  ['*', 'example.net', true],
  [',', 'example.net', false],
  ['192.0.2.0/24', '192.0.2.7', true],
  ['2.7,192.0.2.0/30,::/0,192.0.2.7/33', '192.0.2.7', false],
  ['2001:db8::/32', '[2001:db8::1]', true],
])('NO_PROXY=%s has %s: %s', (NO_PROXY, host, isDirect) => {
  expect(proxyOf({ HTTPS_PROXY: 'proxy:1', NO_PROXY }, host) === undefined).toBe(isDirect);
});

test.each([
  'ci:swordfish#1@proxy',
  'ci:12/swordfish@proxy',
  'ci:swordfish%@proxy',
  'socks5://ci:swordfish@proxy',
])('%s is refused by the name of its variable', (HTTPS_PROXY) =>
  expect(() => proxyOf({ HTTPS_PROXY })).toThrow(/^HTTPS_PROXY (?!.*swordfish)/),
);
