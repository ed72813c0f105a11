import { expect, test } from '@jest/globals';
import { proxyEnvironment } from './proxy.ts';

test.each([
  ['example.net', 'example.net,.example.net'],
  ['.example.net', 'example.net,.example.net'],
  ['*.example.net', 'example.net,.example.net'],
  ['192.0.2.7', '192.0.2.7'],
  ['172.16.0.0/12', '172.16.0.0/12,172.16.0.0-172.31.255.255'],
  ['2001:db8::/32', '2001:db8::/32'],
])('the exception %s becomes %s', (exception, spellings) => {
  const { no_proxy } = proxyEnvironment({ url: 'http://proxy:3128', except: [exception] });
  expect(no_proxy).toBe(`localhost,127.0.0.1,::1,${spellings}`);
});
