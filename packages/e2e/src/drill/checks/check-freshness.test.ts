import { expect, test } from '@jest/globals';
import type { Entry, Happening } from '../history.ts';
import { contentIsFresh, noRequestHangs } from './check-freshness.ts';

const at = (seconds: number, happening: Happening): Entry => ({
  ...happening,
  atMs: seconds * 1000,
});
const served = (seconds: number, serial: number, session = 's') =>
  at(seconds, { kind: 'served', host: 'h1', session, serial, hash: '' });
const answered = (seconds: number, serial: number) =>
  at(seconds, { kind: 'answered', host: 'h2', transport: 'rsync', session: 's', serial });
const hung = (seconds: number) =>
  at(seconds + 20, { kind: 'hung', host: 'h2', beganMs: seconds * 1000 });
const stall = at(0, { kind: 'struck', fault: 'disk-stalls', hosts: ['h2'], leader: 'h1' });
const cut = at(0, { kind: 'struck', fault: 'cut', hosts: ['h2'] });
const joined = at(40, { kind: 'repaired', fault: 'cut', hosts: ['h2'] });

test.each<[string, Entry[], number]>([
  ['three minutes behind', [stall, served(10, 2), answered(190, 1)], 0],
  ['longer behind', [stall, served(10, 2), answered(191, 1), answered(200, 1)], 1],
  ['in a former session', [stall, served(10, 1, 't'), answered(191, 1)], 1],
  ['holding, as all do', [stall, answered(900, 1)], 0],
  ['current, beside a node that is behind', [served(1, 3), served(2, 2), answered(900, 3)], 0],
  [
    'current, beside a node in a former session',
    [served(1, 1, 't'), served(2, 2), { ...answered(900, 1), session: 't' } as Entry],
    0,
  ],
  ['catching up after a cut', [cut, served(10, 2), joined, answered(220, 1)], 0],
  ['still behind after a cut', [cut, served(10, 2), joined, answered(221, 1)], 1],
  ['hanging at the beginning of a stall', [stall, hung(20)], 0],
  ['hanging later', [stall, hung(21)], 1],
  ['silent while it is cut off', [cut, hung(30)], 0],
])('a node that is %s', (_what, entries, violations) => {
  const history = [served(0, 1), ...entries];
  expect([...contentIsFresh(history), ...noRequestHangs(history)]).toHaveLength(violations);
});
