import { expect, test } from '@jest/globals';
import { syncProblemIn } from './watch-freshness.ts';

test.each([
  ['works', { error: null }, false, false],
  ['holds an update', { error: 'it is held', fault: 'source' }, true, false],
  ['cannot fetch', { error: 'no peer can be followed', fault: 'source' }, false, true],
  ['has a full disk during a hold', { error: 'no space left', fault: 'local' }, true, true],
  ['is silent', { at: '2026-01-01T00:00:00Z', error: null }, true, true],
])('a krillsync that %s', async (_what, health, isHeld, isObstacle) => {
  const report = { at: new Date().toISOString(), ...health };
  expect((await syncProblemIn(report, async () => (isHeld ? {} : null))) !== null).toBe(isObstacle);
});
