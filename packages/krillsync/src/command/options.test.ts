import { describe, expect, test } from '@jest/globals';
import { notificationUri } from '../testing/node-on-disk.ts';
import { levelOf } from './log.ts';
import { type Options, parseOptions } from './options.ts';

const screen = { stdout: { write() {} }, stderr: { write() {} } };

function optionsOf(...argv: readonly string[]): Options {
  const invocation = parseOptions([notificationUri.text, ...argv], screen);
  if (!('options' in invocation)) throw new Error('not an update');
  return invocation.options;
}

test('without options, everything has its default', () => {
  expect(optionsOf()).toEqual({
    notification: notificationUri,
    source: { kind: 'https', base: 'https://rrdp.example.net/rrdp/' },
    stateDir: '/var/lib/krill-sync',
    rrdpDir: '/var/lib/krill-sync/rrdp',
    rsyncDir: '/var/lib/krill-sync/rsync',
    rsyncInterval: 0,
    rrdpNotifyDelay: 0,
    cleanupAfter: 3600,
    minFree: 5,
    tals: [],
    verbose: 0,
    quiet: 0,
    verbosity: 0,
  });
});

describe('options that depend on others', () => {
  test.each<{ given: string; follows: Partial<Options> }>`
    given                                       | follows
    ${'-s /state'}                              | ${{ rrdpDir: '/state/rrdp', rsyncDir: '/state/rsync' }}
    ${'-s /state --rrdp-dir /rrdp'}             | ${{ rrdpDir: '/rrdp', rsyncDir: '/state/rsync' }}
    ${'--watch'}                                | ${{ rsyncInterval: 30, rrdpNotifyDelay: 0 }}
    ${'--watch --barrier-dir /b'}               | ${{ barrier: { dir: '/b', name: undefined, timeoutSeconds: 5 } }}
    ${'--max-removal 20'}                       | ${{ removalRule: { percent: 20, least: 1 } }}
    ${'--watch --metrics :9657'}                | ${{ metricsAt: { host: '127.0.0.1', port: 9657 } }}
    ${'--watch --metrics [::1]:9657'}           | ${{ metricsAt: { host: '::1', port: 9657 } }}
    ${'--source-uri-base /src'}                 | ${{ source: { kind: 'directory', dir: '/src' } }}
    ${'--source-uri-base https://h:8443/rrdp/'} | ${{ source: { kind: 'https', base: 'https://h:8443/rrdp/' } }}
  `('$given', ({ given, follows }) => {
    expect(optionsOf(...given.split(' '))).toMatchObject(follows);
  });
});

test.each([
  ['--tal', '/a.tal', '/b.tal', notificationUri.text],
  ['--tal=/a.tal', notificationUri.text, '--tal', '/b.tal'],
  [notificationUri.text, '--tal', '/a.tal', '/b.tal'],
])('TALs may stand before the URI and after it: %s %s %s %s', (...argv) => {
  expect(parseOptions(argv, screen)).toMatchObject({
    options: { notification: notificationUri, tals: ['/a.tal', '/b.tal'] },
  });
});

describe('the amount of output', () => {
  test.each<{ given: readonly string[]; level: string }>`
    given                 | level
    ${[]}                 | ${'warn'}
    ${['-v']}             | ${'info'}
    ${['-vv']}            | ${'debug'}
    ${['-v', '-v', '-v']} | ${'debug'}
    ${['-vvvvvv']}        | ${'debug'}
    ${['-q']}             | ${'error'}
    ${['-qq']}            | ${'silent'}
    ${['-qqq']}           | ${'silent'}
    ${['-v', '-q']}       | ${'warn'}
    ${['--verbose']}      | ${'info'}
    ${['--quiet']}        | ${'error'}
  `('$given: $level', ({ given, level }) => {
    expect(levelOf(optionsOf(...given).verbosity)).toBe(level);
  });
});
