import { expect, test } from '@jest/globals';
import { describeUnit } from './unit-failure.ts';

const running = {
  LoadState: 'loaded',
  ActiveState: 'active',
  Result: 'success',
  ExecMainStatus: '0',
};
const restarting = { ActiveState: 'activating', Result: 'exit-code', ExecMainStatus: '238' };
const linkedDirectory = `a.service: Failed to set up special execution directory in /var/lib: Not a directory
a.service: Failed at step STATE_DIRECTORY spawning /opt/a: Not a directory
a.service: Main process exited, code=exited, status=238/STATE_DIRECTORY`;

test.each([
  [{}, '', null],
  [{ ActiveState: 'activating' }, '', null],
  [{ ActiveState: 'inactive' }, '', 'its unit is stopped'],
  [{ LoadState: 'masked' }, '', 'its unit is masked'],
  [{ LoadState: 'bad-setting' }, '', 'its unit cannot be loaded (bad-setting)'],
  [restarting, '', 'its unit has failed (exit-code, status 238)'],
  [
    restarting,
    linkedDirectory,
    'its unit has failed (exit-code, status 238/STATE_DIRECTORY): Failed to set up special execution directory in /var/lib: Not a directory',
  ],
  [
    { ...restarting, ExecMainStatus: '1' },
    '✗ no complete release is installed\n  install it',
    'its unit has failed (exit-code, status 1): no complete release is installed',
  ],
])('the reason for the state %j', (state, journal, reason) => {
  expect(describeUnit({ ...running, ...state }, journal)).toBe(reason);
});
