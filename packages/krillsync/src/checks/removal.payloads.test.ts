import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aspa, caCertificate, roa } from '@krillmanager/rrdp/testing/payload-objects';
import { RrdpRepository } from '@krillmanager/testkit';
import { uri } from '../testing/first-publication.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { Scene } from '../testing/scene.ts';
import { accept } from './hold-files.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let issuance: number;

const maxRemoval = { percent: 20, least: 10 };
const numbers = (count: number, from = 0) => Array.from({ length: count }, (_, n) => from + n);
const prefixOf = (n: number): string => `10.${n >> 8}.${n & 255}.0/24`;

beforeEach(async () => {
  scene = new Scene();
  node = scene.node();
  repository = new RrdpRepository({ dir: scene.sourceDir });
  issuance = 0;
  publishKey('ta', 'k');
  for (const ca of ['many', 'some']) certify(ca, 'k1');
  publishKey('many', 'k1');
  publishRoas('many', numbers(100));
  publishKey('some', 'k1');
  publishRoas('some', numbers(30, 1000));
  for (const as of [1, 2]) repository.publish(uri(`some/AS${as}.asa`), aspa(as, [3, 4]));
  repository.commit();
  await node.update({ maxRemoval });
});

afterEach(() => scene.remove());

function publishKey(ca: string, key: string): void {
  issuance += 1;
  for (const kind of ['mft', 'crl']) repository.publish(uri(`${ca}/${key}.${kind}`), `${issuance}`);
}

const certify = (ca: string, key: string) =>
  repository.publish(uri(`ta/${ca}-${key}.cer`), caCertificate(`of ${ca}`, key));

/** One of the CAs has a single AS. */
const asesOf = (ca: string): number => (ca === 'many' ? 50 : 1);

/** Publishes one object per prefix. */
function publishRoas(ca: string, payloads: readonly number[]): void {
  issuance += 1;
  for (const n of payloads) {
    repository.publish(
      uri(`${ca}/${n}.roa`),
      roa({ as: n % asesOf(ca), prefixes: [prefixOf(n)] }, issuance),
    );
  }
}

/** Publishes one object per AS. */
function publishByAs(ca: string, payloads: readonly number[]): void {
  issuance += 1;
  for (const as of numbers(asesOf(ca))) {
    const prefixes = payloads.filter((n) => n % asesOf(ca) === as).map(prefixOf);
    if (prefixes.length > 0)
      repository.publish(uri(`${ca}/AS${as}.roa`), roa({ as, prefixes }, issuance));
  }
}

function withdraw(part: string): void {
  const names = [...repository.objects.keys()].filter((name) => name.includes(part));
  for (const name of names) repository.withdraw(name);
}

const isRoa = /\.roa$/;
function withdrawRoas(ca: string): void {
  const names = [...repository.objects.keys()].filter((name) => name.includes(`/${ca}/`));
  for (const name of names) if (isRoa.test(name)) repository.withdraw(name);
}

async function tryUpdate(limits = {}): Promise<string> {
  repository.commit();
  const done = await node.update({ maxRemoval, limits }).then(
    () => 'shown',
    (error: unknown) => String(error),
  );
  const { session, serial } = node.notification();
  const isShown = session === repository.session && serial === repository.serial;
  expect(isShown).toBe(done === 'shown');
  return done;
}

const ways = ['deltas', 'names', 'new session'] as const;

describe.each(ways)('an update (%s)', (way) => {
  const outcome = () => {
    if (way === 'new session') repository.resetSession();
    return tryUpdate(way === 'deltas' ? { namesFreeBytes: 0 } : {});
  };

  test.each<[string, () => void]>([
    [
      'aggregates per-prefix ROAs into per-AS ROAs',
      () => {
        withdrawRoas('many');
        publishByAs('many', numbers(101));
      },
    ],
    [
      'gives all CAs new keys',
      () => {
        withdraw('k1');
        for (const ca of ['many', 'some']) {
          certify(ca, 'k2');
          publishKey(ca, 'k2');
        }
        publishRoas('many', numbers(100));
        publishRoas('some', numbers(30, 1000));
      },
    ],
    [
      'moves a CA to another publication point',
      () => {
        withdraw('/some/');
        publishKey('moved', 'k2');
        publishRoas('moved', numbers(30, 1000));
        for (const as of [1, 2]) repository.publish(uri(`moved/AS${as}.asa`), aspa(as, [3, 4], 1));
      },
    ],
  ])('that %s is published: relying parties lose nothing', async (_what, change) => {
    change();
    expect(await outcome()).toBe('shown');
  });

  test('that splits per-AS ROAs into per-prefix ROAs is published', async () => {
    withdrawRoas('many');
    publishByAs('many', numbers(100));
    expect(await tryUpdate()).toBe('shown');
    withdrawRoas('many');
    publishRoas('many', numbers(89));
    expect(await outcome()).toBe('shown');
  });

  test('that gives ROAs other names and loses many prefixes is held', async () => {
    withdrawRoas('many');
    publishByAs('many', numbers(60));
    expect(await outcome()).toMatch(
      /would remove 100 of 140 objects \(more than 20 %\); relying parties would lose 40 of 130 ROA payloads;/,
    );
  });

  test('that replaces the prefixes but keeps the number of objects is held', async () => {
    withdrawRoas('many');
    publishRoas('many', numbers(100, 5000));
    expect(await outcome()).toContain('would lose 100 of 130 ROA payloads');
  });

  test('that removes a CA is held, also when one ROA has all its prefixes', async () => {
    withdraw('/some/');
    expect(await outcome()).toMatch(
      /all of \S+\/some\/; relying parties would lose 30 of 130 ROA payloads, 2 of 2 ASPAs;/,
    );
    publishKey('some', 'k1');
    publishByAs('some', numbers(30, 1000));
    if (way === 'new session') repository.resetSession();
    await expect(node.update({ maxRemoval })).rejects.toThrow('held');
    expect(await tryUpdate()).toBe('shown');
    withdraw('/some/');
    expect(await outcome()).toMatch(
      /remove 3 of \d+ objects.*, all of \S+\/some\/; .* 30 of 130 ROA/,
    );
  });
});

test('a ROA that keeps its name but loses most prefixes counts as a loss', async () => {
  withdrawRoas('some');
  publishByAs('some', numbers(30, 1000));
  expect(await tryUpdate()).toBe('shown');
  publishByAs('some', numbers(2, 1000));
  expect(await tryUpdate()).toContain('would lose 28 of 130 ROA payloads');
});

test('a small CA that withdraws all its ROAs and keeps its manifest is not held', async () => {
  publishKey('small', 'k1');
  publishRoas('small', numbers(10, 2000));
  expect(await tryUpdate()).toBe('shown');
  withdrawRoas('small');
  publishKey('small', 'k1');
  expect(await tryUpdate()).toBe('shown');
});

test('the removal of more CAs than the hold record lists can be accepted', async () => {
  for (const n of numbers(101)) {
    publishKey(`hosted${n}`, 'k1');
    publishByAs(`hosted${n}`, numbers(10, 2000 + 10 * n));
  }
  expect(await tryUpdate()).toBe('shown');
  withdraw('/hosted');
  expect(await tryUpdate()).toContain('held');
  accept(node.setup().stateDir);
  expect(await node.update({ maxRemoval })).toMatchObject({ serial: repository.serial });
});
