import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { type StoragePool, UserError } from '@krillmanager/core';
import type { RunGluster } from './ask-gluster.ts';
import { glusterPool } from './gluster-pool.ts';

/** Output of a real glusterd 10.3. */
const fixture = (name: string): string =>
  readFileSync(new URL(`fixtures/${name}`, import.meta.url), 'utf8');

/** A gluster that gives these answers in turn. */
function glusterSaying(...answers: readonly string[]) {
  const asked: string[] = [];
  const run: RunGluster = async (argv) => {
    asked.push(argv.slice(4).join(' '));
    return { stdout: answers[asked.length - 1] ?? '', exitCode: 0 };
  };
  return { pool: glusterPool({ run }), asked };
}

const saying = (...names: readonly string[]) => glusterSaying(...names.map(fixture));

const peerRefuses = (reason: string): string =>
  fixture('peer-behind-10.3.xml').replaceAll('volume: contract is not started', reason);

describe('the peers of a pool', () => {
  test('are none when the server is alone', async () => {
    expect(await saying('peers-none-10.3.xml').pool.peers()).toEqual([]);
  });

  test('are joining before they are members', async () => {
    const { pool } = saying('peers-joining-10.3.xml');
    expect(await pool.peers()).toEqual([
      expect.objectContaining({ hosts: ['km-10-58-0-2'], state: 'member', connected: true }),
      expect.objectContaining({ hosts: ['km-10-58-0-3'], state: 'joining', connected: true }),
    ]);
  });

  test('stay members when they are cut off', async () => {
    const [cut] = await saying('peers-disconnected-10.3.xml').pool.peers();
    expect(cut).toMatchObject({ hosts: ['km-10-58-0-2'], state: 'member', connected: false });
  });
});

describe('a volume', () => {
  test('is null when there is none', async () => {
    expect(await saying('volume-none-10.3.xml').pool.volume('gv0')).toBeNull();
  });

  test.each(['created', 'started'] as const)('is %s', async (status) => {
    const { pool } = saying(`volume-${status}-10.3.xml`);
    expect(await pool.volume('gv0')).toMatchObject({
      name: 'gv0',
      status,
      replica: 2,
      bricks: [
        { host: 'km-10-58-0-1', path: '/srv/b' },
        { host: 'km-10-58-0-2', path: '/srv/b' },
      ],
      options: expect.objectContaining({ 'nfs.disable': 'on' }),
    });
  });

  test('has bricks online, also if other daemons of GlusterFS are down', async () => {
    const { pool } = saying('volume-started-10.3.xml', 'status-daemon-down-10.3.xml');
    expect(await pool.onlineBricks('gv0')).toEqual([
      { host: 'km-10-58-0-1', path: '/srv/b' },
      { host: 'km-10-58-0-2', path: '/srv/b' },
    ]);
  });

  const daemonDown = fixture('status-daemon-down-10.3.xml');

  test.each([
    ['one has ended', daemonDown, ['volume start gv0 force']],
    ['all run', daemonDown.replace('<status>0<', '<status>1<'), []],
    ['a brick is down, too', daemonDown.replace('<status>1<', '<status>0<'), []],
  ])('starts its self-heal daemons only if it has to and may: %s', async (_, status, changes) => {
    const info = fixture('volume-started-10.3.xml');
    const { pool, asked } = glusterSaying(info, status, info);
    expect(await pool.startHealing('gv0')).toBe(changes.length > 0);
    expect(asked.slice(2)).toEqual(changes);
  });

  test('is asked for its bricks again when a peer has just died', async () => {
    const info = 'volume-started-10.3.xml';
    const { pool } = saying(info, 'peer-just-died-10.3.xml', 'status-daemon-down-10.3.xml');
    expect(await pool.onlineBricks('gv0')).toHaveLength(2);
  });

  test('has no bricks online before it is started', async () => {
    expect(await saying('volume-created-10.3.xml').pool.onlineBricks('gv0')).toEqual([]);
  });

  test('has many entries to heal only counted, on the bricks that answer', async () => {
    const { pool, asked } = saying('heal-count-node-down-10.3.txt');
    expect(await pool.healPending('gv0')).toBe(1126);
    expect(asked).toEqual(['volume heal gv0 statistics heal-count']);
  });

  test.each([
    ['few', 'Number of entries: 4\nNumber of entries: 3\n'],
    ['none', 'Number of entries: 0\n'],
  ])('has each entry to heal checked if there are %s', async (_, count) => {
    const { pool } = glusterSaying(count, fixture('heal-brick-unreachable-10.3.xml'));
    expect(await pool.healPending('gv0')).toBe(3);
  });
});

describe('entries to heal that were not counted', () => {
  const notCounted = 'Self-heal daemon is not running. Check self-heal daemon log file.\n';
  const volume = fixture('volume-started-10.3.xml');

  test('are each checked', async () => {
    const { pool } = glusterSaying(notCounted, volume, fixture('heal-brick-unreachable-10.3.xml'));
    expect(await pool.healPending('gv0')).toBe(3);
  });

  test('do not exist if the volume has one copy', async () => {
    const single = volume.replace('<replicaCount>2<', '<replicaCount>1<');
    expect(await glusterSaying(notCounted, single).pool.healPending('gv0')).toBe(0);
  });
});

describe('a command', () => {
  const a = { host: 'km-a', path: '/srv/brick' };
  const b = { host: 'km-b', path: '/srv/brick' };
  const volume = { name: 'gv', bricks: [a, b], replica: 2, options: {} };
  const alone = { ...volume, bricks: [a], replica: 1 };

  test.each<[string, (pool: StoragePool) => Promise<unknown>]>([
    ['peer status', (pool) => pool.peers()],
    ['peer probe km-b', (pool) => pool.probe('km-b')],
    ['peer detach km-b force', (pool) => pool.detach('km-b')],
    ['volume info gv', (pool) => pool.volume('gv')],
    ['volume start gv force', (pool) => pool.restartBricks('gv')],
    [
      'volume reset-brick gv km-b:/srv/brick km-b:/srv/brick commit force',
      (pool) => pool.resetBrick('gv', b),
    ],
    [
      'volume create gv replica 2 km-a:/srv/brick km-b:/srv/brick force',
      (pool) => pool.createVolume(volume),
    ],
    ['volume create gv km-a:/srv/brick force', (pool) => pool.createVolume(alone)],
    ['volume set gv a 1 b 2', (pool) => pool.setOptions('gv', { a: '1', b: '2' })],
    ['volume add-brick gv replica 2 km-b:/srv/brick force', (pool) => pool.addBricks('gv', 2, [b])],
    [
      'volume remove-brick gv replica 1 km-b:/srv/brick force',
      (pool) => pool.removeBricks('gv', 1, [b]),
    ],
  ])('%s', async (expected, act) => {
    const { pool, asked } = saying('done-10.3.xml');
    await act(pool);
    expect(asked).toEqual([expected]);
  });

  test('asks for no confirmation, and for XML within a time', async () => {
    const lines: string[] = [];
    const run: RunGluster = async (argv) => {
      lines.push(argv.join(' '));
      return { stdout: fixture('peers-none-10.3.xml'), exitCode: 0 };
    };
    await glusterPool({ run }).peers();
    expect(lines).toEqual(['gluster --mode=script --xml --timeout=30 peer status']);
  });
});

describe('a change', () => {
  test('is tried again while another transaction is in progress', async () => {
    const { pool, asked } = saying('busy-10.3.xml', 'busy-10.3.xml', 'done-10.3.xml');
    await pool.setOptions('gv0', { 'network.ping-timeout': '5' });
    expect(asked).toEqual(Array(3).fill('volume set gv0 network.ping-timeout 5'));
  });

  test('is not tried again if a peer says that its brick runs', async () => {
    const { pool, asked } = glusterSaying(peerRefuses('Source brick must be stopped.'));
    const resetting = pool.resetBrick('gv0', { host: 'km-10-58-0-2', path: '/srv/brick' });
    await expect(resetting).rejects.toThrow('must be stopped');
    expect(asked).toHaveLength(1);
  });

  test.each([
    ['cannot be locked', fixture('locking-failed-10.3.xml')],
    ['does not know yet that the volume is started', fixture('peer-behind-10.3.xml')],
    ['does not know a new brick yet', peerRefuses('brick: a:/b does not exist in volume: gv0')],
  ])('is tried again while a peer that has just joined %s', async (_what, answer) => {
    const { pool, asked } = glusterSaying(answer, fixture('done-10.3.xml'));
    await pool.setOptions('gv0', { 'network.ping-timeout': '5' });
    expect(asked).toHaveLength(2);
  });

  test('without content does not call gluster', async () => {
    const { pool, asked } = saying();
    await pool.setOptions('gv0', {});
    expect(asked).toEqual([]);
  });

  test('that was already made is skipped', async () => {
    await saying('not-a-peer-10.3.xml').pool.detach('km-a');
    await saying('volume-started-10.3.xml').pool.startVolume('gv0');
  });

  test.each([
    ['refused-not-a-member', "Host km-10-58-0-3 is not in 'Peer in Cluster' state"],
    ['refused-another-pool', 'already part of another cluster'],
    ['refused-holds-bricks', 'hosts one or more bricks'],
    ['unreachable', 'Transport endpoint is not connected'],
  ])('fails (%s) in the words of gluster: %s', async (answer, words) => {
    const failing = saying(`${answer}-10.3.xml`).pool.probe('km-a');
    await expect(failing).rejects.toThrow(UserError);
    await expect(failing).rejects.toThrow(words);
  });

  test('fails with a hint when gluster gives no answer', async () => {
    const failing = saying('timed-out-10.3.txt').pool.probe('km-a');
    await expect(failing).rejects.toMatchObject({
      message: expect.stringContaining('has exited without an answer'),
      hint: expect.stringContaining('glusterd'),
      exitCode: 5,
    });
  });
});

test('the version is the second word that gluster says', async () => {
  const { pool } = glusterSaying('glusterfs 10.3\nRepository revision: …\n');
  expect(await pool.version()).toBe('10.3');
});
