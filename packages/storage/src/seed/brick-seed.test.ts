import { execFileSync } from 'node:child_process';
import { expect } from '@jest/globals';
import { hostName, onVolume, parseIp } from '@krillmanager/core';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { gfidLinkOf, indexOf, uuidOf } from '../brick/brick-layout.ts';
import { brickSeed } from './brick-seed.ts';

const lost = parseIp('10.0.0.3');
const [ofNames, ofMetadata] = ['0x000000000000000000000190', '0x000000000000000100000000'];

testWithViews('a seed orders a full heal where most changed names are gone', async () => {
  const root = temporaryDirectory();
  const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd: root }).toString();
  const directories = [
    { path: 'krill', currentNames: 0, changedNames: 2, mark: ofNames },
    { path: 'krill/.tmp', currentNames: 1, changedNames: 400, mark: ofNames },
    { path: 'krill/history', currentNames: 300, changedNames: 100, mark: ofNames },
    { path: 'krill/stale-index', currentNames: 0, changedNames: 400, mark: ofMetadata },
  ];
  for (const [at, { path, currentNames, changedNames, mark }] of directories.entries()) {
    const id = String(at + 1).repeat(32);
    const link = gfidLinkOf('source', uuidOf(id));
    const index = `${indexOf('source', 'entry-changes')}/${uuidOf(id)}`;
    sh(`mkdir -p source/${path} ${index} $(dirname ${link}); ln -s ${root}/source/${path} ${link}
      setfattr -n trusted.gfid -v 0x${id} source/${path}
      setfattr -n trusted.afr.v-client-2 -v ${mark} source/${path}
      (cd source/${path}; seq ${currentNames} | xargs -r touch)
      (cd ${index}; seq ${changedNames} | xargs touch)`);
  }
  sh(`mkdir -p new bricks ${onVolume.seed}
    printf 'hostname=${hostName(lost)}\nbrick-id=v-client-2\n' >bricks/lost`);
  const places = { volume: root, definitions: `${root}/bricks` };
  await brickSeed({ ...places, brick: `${root}/source` }).pack('1', lost);
  await brickSeed({ ...places, brick: `${root}/new` }).unpack('1');
  expect(sh('getfattr -R -d -e hex -m trusted.afr new/krill').trim()).toBe(
    '# file: new/krill/.tmp\ntrusted.afr.v-client-2=0x000000010000000000000000',
  );
});
