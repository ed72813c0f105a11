import { expect, test } from '@jest/globals';
import { hasLostMounts } from './watch-mounts.ts';

const volume = '91 28 0:47 /krill /var/krill rw - fuse.glusterfs 127.0.0.1:/krillmanager rw';
const locks = '92 91 0:48 / /var/krill/data/.locks rw - tmpfs tmpfs rw';
const rsyncTree = '93 91 0:49 / /var/krill/data/repo/rsync rw - tmpfs tmpfs rw';

test.each([
  ['a new container', [volume, locks, rsyncTree], false],
  ['a container after a change of the bricks', [volume], true],
  ['a container with only its locks in memory', [volume, locks], true],
  ['a plain process', ['28 1 254:0 / / rw - ext4 /dev/vda1 rw'], false],
])('whether %s has lost its mounts', (_, mounts, isLost) => {
  expect(hasLostMounts(`${mounts.join('\n')}\n`)).toBe(isLost);
});
