import { expect, test } from '@jest/globals';
import { release } from '@krillmanager/core/testing/three-nodes';
import { krillcSpec } from './krillc-command.ts';

const bound = (directory: string, files: readonly string[]) =>
  krillcSpec(release, '/run/proxy.sock', ['add', '--request', 'r.xml'], { directory, files });

test('krillc can read the named files, and cannot write them', () => {
  const spec = bound('/root/work', ['/root/work/r.xml']);
  expect(spec).toMatchObject({
    directory: '/root/work',
    argv: ['krillc', 'add', '--request', 'r.xml'],
    env: { KRILL_CLI_SERVER: 'unix:///run/proxy.sock' },
    capabilities: [],
  });
  expect(spec.mounts).toEqual([
    { type: 'bind', source: '/run/proxy.sock', target: '/run/proxy.sock', readOnly: false },
    { type: 'bind', source: '/root/work/r.xml', target: '/root/work/r.xml', readOnly: true },
  ]);
});

test('krillc gets the variables that its help names, but no other server or token', () => {
  const given = { KRILL_CLI_MY_CA: 'a', KRILL_CLI_FORMAT: 'json', KRILL_CLI_SERVER: 'x' };
  const environment = { ...given, KRILL_CLI_TOKEN: 'secret', HOME: '/root' };
  const place = { directory: '/', files: [] };
  expect(krillcSpec(release, '/run/proxy.sock', ['list'], place, environment).env).toEqual({
    ...given,
    KRILL_CLI_SERVER: 'unix:///run/proxy.sock',
  });
});

test.each(['/', '/usr/local/bin', '/etc'])('%s of the image is not replaced', (directory) => {
  const { directory: at, mounts } = bound(directory, []);
  expect([at, mounts.length]).toEqual([directory, 1]);
});
