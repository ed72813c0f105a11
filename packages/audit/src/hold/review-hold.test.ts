import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { roa } from '@krillmanager/rrdp/testing/payload-objects';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { reviewHold } from './review-hold.ts';

test('a review outlasts the deletion of the offered snapshot', async () => {
  const data = temporaryDirectory();
  const uri = 'rsync://rsync.test/repo/';
  const [served, offered] = [join(data, 'served.xml'), join(data, 'offered.xml')];
  const object = roa({ as: 64_500, prefixes: ['192.0.2.0/24'] }).toString('base64');
  writeFileSync(served, `<snapshot><publish uri="${uri}a/0/a.roa">${object}</publish></snapshot>`);
  writeFileSync(offered, '<snapshot></snapshot>');
  // The review waits at this pipe, after its first scan of the snapshots.
  const changeFile = join(data, 'pubd_objects/0/wal-0.json');
  mkdirSync(dirname(changeFile), { recursive: true });
  execFileSync('mkfifo', [changeFile]);

  const review = reviewHold({
    served,
    offered,
    data,
    uri,
    limits: { percent: 20, least: 1 },
    thirdParties: new Set(['customer']),
    shell: null,
    nowMs: Date.now(),
  });
  const pipe = await open(changeFile, 'w');
  for (const file of [offered, changeFile]) rmSync(file);
  await pipe.close();
  expect(await review).toMatchObject({ isHarmless: false, losses: [{ lost: 1, of: 1 }] });
});

/** The third byte of each ROA's prefix, by publication point. */
type Roas = Readonly<Record<string, readonly number[]>>;
const range = (count: number, from = 0) => Array.from({ length: count }, (_, n) => from + n);

function reviewSmallCa(before: Roas, after: Roas, { emptiedCas = true, as = 1 } = {}) {
  const data = temporaryDirectory();
  const uri = 'rsync://rsync.test/repo/';
  const write = (name: string, roas: Roas, origin: number): string => {
    const objects = Object.entries({ ...roas, 'large/0': range(100, 100) }).flatMap(
      ([point, numbers]) => [
        `<publish uri="${uri}${point}/key.mft">AAAA</publish>`,
        ...numbers.map((n) => {
          const object = roa({ as: n < 100 ? origin : 1, prefixes: [`10.0.${n}.0/24`] });
          return `<publish uri="${uri}${point}/${n}.roa">${object.toString('base64')}</publish>`;
        }),
      ],
    );
    writeFileSync(join(data, name), `<snapshot>${objects.join('')}</snapshot>`);
    return join(data, name);
  };
  return reviewHold({
    served: write('served.xml', before, 1),
    offered: write('offered.xml', after, as),
    data,
    uri,
    limits: { percent: 20, least: 10, emptiedCas },
    foreignPublishers: new Set(['customer']),
    shell: null,
    nowMs: Date.now(),
  });
}

test.each<[string, readonly string[], Roas, Roas, object?]>([
  ['an own CA loses its ten VRPs', ['a/0'], { 'a/0': range(10) }, { 'a/0': [] }, {}],
  ['it gets an unrelated one instead', ['a/0'], { 'a/0': range(10) }, { 'a/0': [50] }, {}],
  [
    'they are in two classes',
    ['a/0', 'a/1'],
    { 'a/0': range(5), 'a/1': range(5, 5) },
    { 'a/0': [], 'a/1': [] },
    {},
  ],
  [
    'its other class keeps one',
    [],
    { 'a/0': range(10), 'a/1': [50] },
    { 'a/0': [], 'a/1': [50] },
    {},
  ],
  [
    'two CAs lose five each',
    [],
    { 'a/0': range(5), 'b/0': range(5, 5) },
    { 'a/0': [], 'b/0': [] },
    {},
  ],
  ['they get a new origin AS', [], { 'a/0': range(10) }, { 'a/0': range(10) }, { as: 2 }],
  ["the CA is a customer's", [], { 'customer/0': range(10) }, { 'customer/0': [] }, {}],
  ['hold.emptiedCas is off', [], { 'a/0': range(10) }, { 'a/0': [] }, { emptiedCas: false }],
])('if %s, the review holds %j', async (_what, points, before, after, options) => {
  expect(await reviewSmallCa(before, after, options)).toMatchObject({
    isHarmless: points.length === 0,
    points: points.map((point) => expect.stringContaining(`/repo/${point}`)),
  });
});
