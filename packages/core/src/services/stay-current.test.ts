import { expect, test } from '@jest/globals';
import { defaultsVersion } from './krill-settings.ts';
import { staysCurrent } from './stay-current.ts';

test.each([
  [{}, false],
  [{ defaultsVersion: 4 }, false],
  [{ defaultsVersion: 4, serving: { stayCurrent: true } }, true],
  [{ defaultsVersion }, true],
  [{ defaultsVersion, serving: { stayCurrent: false } }, false],
])('with %j, staying current is %s', (settings, isOn) => {
  expect(staysCurrent(settings)).toBe(isOn);
});
