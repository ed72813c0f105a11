import { expect, test } from '@jest/globals';
import { defaultsVersion, staysCurrent } from '../config/changed-defaults.ts';
import { paths } from '../config/paths.ts';
import { release, settings as three } from '../testing/three-nodes.ts';
import { servingSpec } from './serving-spec.ts';

test.each([
  [{}, false],
  [{ defaultsVersion: 4 }, false],
  [{ defaultsVersion: 4, serving: { stayCurrent: true } }, true],
  [{ defaultsVersion }, true],
  [{ defaultsVersion, serving: { stayCurrent: false } }, false],
])('with %j, staying current is %s', (settings, isOn) => {
  expect(staysCurrent(settings)).toBe(isOn);
});

const followerWith = (changes: object) =>
  servingSpec({ ...three, defaultsVersion, ...changes }, release, () => '').follower;

test('the follower has neither the volume nor a key, and holds nothing', () => {
  const { mounts = [], argv = [] } = followerWith({}) ?? {};
  const sources = mounts.flatMap((mount) => (mount.type === 'bind' ? [mount.source] : []));
  expect(sources.filter((path) => path.startsWith(paths.volume))).toEqual([]);
  expect(sources.filter((path) => path.startsWith(paths.serving))).toEqual([
    `${paths.serving}/peers`,
  ]);
  expect(argv.join(' ')).not.toMatch(/barrier|removal|hold/);
  expect(argv).toEqual(expect.arrayContaining(three.nodes.map((ip) => `--peer=${ip}`)));
});

test.each([
  { defaultsVersion: 4 },
  { stopped: true },
  { nodes: three.nodes.slice(0, 1) },
  { krill: { mode: 'third-party', ca: 'ca' } },
])('with %j, there is no follower', (changes) => {
  expect(followerWith(changes)).toBeUndefined();
});
