import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { awaitImageLoad, engineInfo } from './docker-containers.ts';

const version = { Version: '20.10.24', ApiVersion: '1.41' };

test.each([
  { options: null, rootless: false, usernsRemap: false },
  { options: ['name=seccomp,profile=default'], rootless: false, usernsRemap: false },
  { options: ['name=rootless', 'name=cgroupns'], rootless: true, usernsRemap: false },
  { options: ['name=userns', 'name=seccomp,p=other'], rootless: false, usernsRemap: true },
])('a daemon with $options', ({ options, rootless, usernsRemap }) => {
  const info = { LiveRestoreEnabled: true, SecurityOptions: options, DockerRootDir: '/d' };
  expect(engineInfo(info, version)).toEqual({
    version: '20.10.24',
    apiVersion: '1.41',
    liveRestore: true,
    rootDir: '/d',
    rootless,
    usernsRemap,
  });
});

test.each([
  ['nftables', 'inactive', true],
  ['nftables+firewalld', 'inactive', true],
  ['nftables', 'active', undefined],
  ['iptables', 'inactive', undefined],
])('a daemon with %s, whose Swarm is %s', (driver, state, expected) => {
  const info = {
    LiveRestoreEnabled: false,
    SecurityOptions: null,
    DockerRootDir: '/d',
    FirewallBackend: { Driver: driver },
    Swarm: { LocalNodeState: state },
  };
  expect(engineInfo(info, version).nftablesWithoutSwarm).toBe(expected);
});

test.each([
  { errorDetail: { message: 'no space left on device' } },
  { stream: 'Error unpacking image a:1: no space left on device\n' },
])('a load has failed if it reports %j', async (last) => {
  const lines = [{ stream: 'Loaded image: a:1\n' }, last].map(
    (each) => `${JSON.stringify(each)}\r\n`,
  );
  await expect(awaitImageLoad('loading', Readable.from(lines))).rejects.toThrow('no space left');
});
