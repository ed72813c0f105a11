import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

export function testSplitBrain(cluster: Cluster): void {
  const { lab } = cluster;
  test('bricks refuse writes one after the other, as on full disks: the split-brain ends by itself', async () => {
    const isWhole = async () => (await cluster.awaitHealthy()).copiesWhole;
    await eventually(isWhole, Boolean, 2 * minuteMs);
    const onVolume = (script: string) => lab.sh('h1', `cd ${paths.volume}/split; ${script}`);
    const onBrick = (host: LabHost, script: string) =>
      lab.sh(host, `cd ${paths.brick}/split; ${script}`);
    await lab.sh('h1', `mkdir ${paths.volume}/split`);
    // The usual mount caches a name for a second. After that, the last rename fails at its lookup,
    // and makes no split-brain.
    await lab.sh(
      'h1',
      `mkdir /run/cached
      mount -t glusterfs -o entry-timeout=600,attribute-timeout=600 ${cluster.ip('h1')}:/krillmanager /run/cached`,
    );
    const onCachedMount = (script: string) => lab.sh('h1', `cd /run/cached/split; ${script}`);
    await onCachedMount('mkdir empty; touch blank; echo old | tee two three');
    await onBrick('h1', 'chattr +i .');
    await onCachedMount(
      'for name in two three; do echo accepted >new; mv new $name; done; echo failed >new',
    );
    await onBrick('h2', 'chattr +i .');
    // It reaches h3 alone. Some kernels look up a rename's target despite the cache, which fails for
    // "three". So the file gets that name on the brick. Then the files have two and three versions.
    await expect(onCachedMount('mv new unused')).rejects.toThrow();
    await onBrick('h3', 'find ../.glusterfs -samefile three -delete; mv unused three');
    await lab.sh('h1', 'umount /run/cached');
    expect(await onBrick('h3', 'cat three')).toBe('failed\n');
    await onBrick('h3', 'touch file-without-gfid; mkdir directory-without-gfid');
    await onBrick(
      'h3',
      `touch file-without-link; mkdir directory-without-link
      for name in *-link; do setfattr -n trusted.gfid -v 0x$(openssl rand -hex 16) $name; done`,
    );
    for (const host of hosts) await onBrick(host, 'chattr -i .');
    await eventually(
      () => onVolume('cat two 2>&1 || true'),
      (text) => text.includes('Input/output error'),
      minuteMs,
    );

    const read = () => Promise.all(hosts.map((host) => onBrick(host, 'cat two three')));
    await eventually(
      read,
      (all) => all.every((text) => text === 'accepted\naccepted\n'),
      4 * minuteMs,
    );
    await eventually(isWhole, Boolean, 2 * minuteMs);
    expect(await onBrick('h3', 'ls -I new')).toBe('blank\nempty\nthree\ntwo\n');
    // Without its GFID link, the file would stop the heal of the next new brick.
    expect(await onBrick('h3', 'find ../.glusterfs -samefile new')).toMatch(
      /^\S+\/[\da-f-]{36}\n$/,
    );
    await onVolume('rm -r ../split');
  });

  test('a brick that returns has renamed its own older file: the split-brain ends by itself', async () => {
    const onBrick = (host: LabHost, script: string) => lab.sh(host, `cd ${paths.brick}; ${script}`);
    await lab.sh('h1', `cd ${paths.volume}; mkdir late; echo accepted >late/file; sync late/file`);
    const link = (await onBrick('h2', 'find .glusterfs -samefile late/file')).trim();
    await onBrick(
      'h2',
      `rm ${link}; echo older >late/file; setfattr -n trusted.gfid -v 0x$(openssl rand -hex 16) late/file`,
    );
    for (const host of ['h1', 'h3'] as const) {
      await onBrick(
        host,
        `setfattr -n trusted.afr.krillmanager-client-1 -v 0x000000010000000000000000 late/file
        touch .glusterfs/indices/xattrop/$(basename ${link})`,
      );
    }
    await eventually(
      () => onBrick('h2', 'cat late/file'),
      (text) => text === 'accepted\n',
      5 * minuteMs,
    );
    await lab.sh('h1', `rm -r ${paths.volume}/late`);
  });
}
