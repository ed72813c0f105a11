import { expect, test } from '@jest/globals';
import { retransmissionsIn } from './retransmissions.ts';

test('the repeated packets of all connections to a server add up', () => {
  const listing = `ESTAB 0 0 10.0.0.1:9654 10.0.0.2:41922 cubic rto:204 bytes_sent:500 bytes_retrans:90 bytes_received:20 retrans:0/3 rcv_space:1
ESTAB 0 17 10.0.0.1:50112 10.0.0.2:9654 cubic unacked:1 retrans:1/4
ESTAB 0 0 [::ffff:10.0.0.1]:9654 [::ffff:10.0.0.3]:41922 cubic rto:204
ESTAB 0 0 [fd55::1]:9654 [fd55::4]:41922 cubic retrans:0/1
`;
  expect(Object.fromEntries(retransmissionsIn(listing))).toEqual({
    '10.0.0.2': { lost: 7, bytes: 520 },
    '10.0.0.3': { lost: 0, bytes: 0 },
    'fd55::4': { lost: 1, bytes: 0 },
  });
});

test('a packet that has arrived twice was not lost', () => {
  const listing =
    'ESTAB 0 0 10.0.0.1:9654 10.0.0.2:41922 bytes_retrans:150 retrans:0/5 dsack_dups:4';
  expect([...retransmissionsIn(listing).values()]).toEqual([{ lost: 1, bytes: 0 }]);
});
