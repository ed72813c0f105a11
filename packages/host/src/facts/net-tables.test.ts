import { expect, test } from '@jest/globals';
import { unacknowledgedIn } from './net-tables.ts';

const row = (local: string, remote: string, state: string, retransmits: string): string =>
  `0: ${local} ${remote} ${state} 00000000:00000000 01:00000020 ${retransmits} 0 0 1`;
const ipv6 = '000055FD000000000000000003000000';

test('only connections of the port with repeated packets, or without an answer, name their peer', () => {
  const table = [
    'sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode',
    row('0100370A:9000', '0200370A:25B6', '01', '00000000'),
    row('0100370A:9001', '0300370A:25B6', '01', '0000000A'),
    row('0100370A:9002', '0400370A:25B6', '02', '00000000'),
    row('0100370A:01BB', '0500370A:9003', '01', '00000003'),
    row(`${ipv6}:25B6`, `${ipv6}:9004`, '04', '00000001'),
  ].join('\n');
  expect(unacknowledgedIn(table, 9654)).toEqual(['10.55.0.3', '10.55.0.4', 'fd55::3']);
});
