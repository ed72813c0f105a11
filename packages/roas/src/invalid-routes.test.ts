import { expect, test } from '@jest/globals';
import { withinResources } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import { invalidRoutesOf } from './invalid-routes.ts';

const prefix = '192.0.2.0/24';
/** Its only ROA has a typo: the route comes from AS64496. AS64511 hijacks it. */
const observed = {
  current: [{ ca: 'example', asn: 64_469, prefix, max_length: 24, comment: '' }],
  holds: withinResources(prefix),
};

test.each([
  ['AS64496-AS64499', [64_496]],
  ['', []],
  ['AS0-AS4294967295', []],
])('with "%s" on the certificate, the invalid routes of %j are own', async (asn, origins) => {
  const api = {
    ca: async () => ({ children: [], resources: { asn, ipv4: prefix, ipv6: '' } }),
    analyseRoas: async () =>
      [64_496, 64_511].map((origin) => ({
        state: 'announcement_invalid_asn',
        asn: origin,
        prefix,
      })),
  } as unknown as KrillApi;
  const routes = await invalidRoutesOf('example', observed, api);
  expect(routes.map((route) => route.asn)).toEqual(origins);
});
