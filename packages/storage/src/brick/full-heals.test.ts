import { execFileSync } from 'node:child_process';
import { expect } from '@jest/globals';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { gfidLinkOf, indexOf, uuidOf } from './brick-layout.ts';
import { orderFullHeals } from './full-heals.ts';

const [ofBoth, ofMetadata] = ['0x000000000000000200000001', '0x000000000000000200000000'];
/** It keeps both counts, and has two orders and a million more names. */
const ofFullHeal = '0x0000000200000002000f4241';

testWithViews(
  'a running brick gets a full heal only where one of many gone names is pending, and forgets these',
  async () => {
    const root = temporaryDirectory();
    const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd: root }).toString();
    const directories = [
      { path: 'brick/.tmp', present: 1, changed: 500, mark: ofBoth, expected: ofFullHeal },
      { path: 'brick/few', present: 0, changed: 499, mark: ofBoth, expected: ofBoth },
      { path: 'brick/history', present: 250, changed: 500, mark: ofBoth, expected: ofBoth },
      { path: 'brick/healed', present: 0, changed: 500, mark: ofMetadata, expected: ofMetadata },
      { path: 'outside', present: 0, changed: 500, mark: ofBoth, expected: ofBoth },
    ];
    for (const [at, { path, present, changed, mark }] of directories.entries()) {
      const gfid = uuidOf(String(at + 1).repeat(32));
      const [link, index] = [
        gfidLinkOf('brick', gfid),
        `${indexOf('brick', 'entry-changes')}/${gfid}`,
      ];
      sh(`mkdir -p ${path} ${index} $(dirname ${link}); ln -s ${root}/${path} ${link}
      for id in 1 2; do setfattr -n trusted.afr.v-client-$id -v ${mark} ${path}; done
      (cd ${path}; seq ${present} | xargs -r touch); cd ${index}; seq ${changed} | xargs touch`);
    }
    expect(await orderFullHeals(`${root}/brick`, 'v-client-2')).toBe(1);
    expect(await orderFullHeals(`${root}/brick`, 'v-client-2')).toBe(0);
    const dump = sh(
      `getfattr -d -e hex -m trusted.afr ${directories.map(({ path }) => path).join(' ')}`,
    );
    expect(dump.match(/0x\w+/g)).toEqual(
      directories.flatMap(({ expected }) => [expected, expected]),
    );
    const counts = sh(
      `for index in ${indexOf('brick', 'entry-changes')}/*; do ls $index | wc -l; done`,
    );
    expect(counts.trim().split('\n').map(Number)).toEqual([0, 499, 500, 500, 500]);
  },
);
