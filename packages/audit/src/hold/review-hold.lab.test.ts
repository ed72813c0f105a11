import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { dayMs, minuteMs } from '@krillmanager/core';
import { repository, startTestBed } from '../testing/test-bed.ts';
import { type ReviewInput, reviewHold } from './review-hold.ts';

jest.setTimeout(5 * minuteMs);

let bed: Awaited<ReturnType<typeof startTestBed>>;
let files = 0;
/** Our CAs. The test bed's own stand for an RIR, so their objects are in no snapshot. */
const [seller, customer] = ['our-seller', 'our-customer'];
const uri = `${repository}our-`;

function saved(text: string): string {
  const file = `${bed.data}-${files++}`;
  writeFileSync(file, text);
  return file;
}

function snapshotOf(tree: string, cas = 'our-*'): string {
  const objects = globSync(`${cas}/*/*`, { cwd: tree }).map((path) => {
    return `<publish uri="${repository}${path}">${readFileSync(join(tree, path), 'base64')}</publish>`;
  });
  return saved(`<snapshot>${objects.join('')}</snapshot>`);
}

const review = (served: string, offered: string, given: Partial<ReviewInput> = {}) =>
  reviewHold({
    served: snapshotOf(served),
    offered: snapshotOf(offered),
    data: bed.data,
    uri,
    limits: { percent: 20, least: 10 },
    shell: null,
    nowMs: Date.now(),
    ...given,
  });

/** Krill needs a moment for a certificate, and replaces its files while they are read. */
async function retried<T>(attempt: () => T): Promise<T> {
  for (const endMs = Date.now() + 2 * minuteMs; ; await sleep(1000)) {
    try {
      return attempt();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

async function addCa(ca: string, parent: string, addresses: string): Promise<void> {
  const answer = (line: string) => saved(bed.krillc(line));
  bed.krillc(`add --ca ${ca}`);
  const publisher = answer(
    `pubserver publishers add --request ${answer(`repo request --ca ${ca}`)}`,
  );
  bed.krillc(`repo configure --ca ${ca} --response ${publisher}`);
  const child = `--child ${ca} --ipv4 ${addresses} --request ${answer(`parents request --ca ${ca}`)}`;
  const response = await retried(() => answer(`children add --ca ${parent} ${child}`));
  bed.krillc(`parents add --ca ${ca} --parent ${parent} --response ${response}`);
}

const roas = (how: 'A' | 'R', as: number, from: number, to: number) =>
  Array.from({ length: to - from }, (_, n) => `${how}: 172.16.${from + n}.0/24 => ${as}`);
const update = (ca: string, ...lines: string[]) =>
  retried(() => bed.krillc(`roas update --ca ${ca} --delta ${saved(lines.join('\n'))}`));

/** How many VRPs rpki-client finds for each AS. */
function vrpsIn(tree: string) {
  const ours = bed.validate(tree).filter((vrp) => vrp.startsWith('172.'));
  const byAs = Map.groupBy(ours, (vrp) => `AS${vrp.split(' ').at(-1)}`);
  return Object.fromEntries([...byAs].map(([as, { length }]) => [as, length]));
}

const publishedWith = (vrps: Record<string, number>) =>
  retried(() => {
    const tree = bed.copyOf(bed.published);
    expect(vrpsIn(tree)).toEqual(vrps);
    return tree;
  });

const lostRoas = (lost: number) =>
  expect.arrayContaining([expect.objectContaining({ what: 'ROA payloads', lost })]);

let first: string;
let renumbered: string;

beforeAll(async () => {
  bed = await startTestBed(1, 1);
  await addCa(seller, 'testbed', '172.16.0.0/16');
  await addCa(customer, seller, '172.16.127.0/24,172.16.250.0/24');
  await update(seller, ...roas('A', 64_496, 0, 240));
  await update(customer, ...roas('A', 64_510, 127, 128));
  first = await publishedWith({ AS64496: 240, AS64510: 1 });
  await update(seller, ...roas('R', 64_496, 0, 240), ...roas('A', 64_497, 0, 240));
  renumbered = await publishedWith({ AS64497: 240, AS64510: 1 });
}, 10 * minuteMs);

afterAll(() => bed.remove());

test('a new origin AS is no loss', async () => {
  const found = await review(first, renumbered);
  expect(found).toMatchObject({ isHarmless: true, losses: lostRoas(0), waiting: 240 });
});

test('a removal is a loss, except for what a new ROA authorises', async () => {
  await update(seller, ...roas('R', 64_497, 128, 240));
  const fewer = await publishedWith({ AS64497: 128, AS64510: 1 });
  expect(await review(renumbered, fewer)).toMatchObject({
    isHarmless: false,
    losses: lostRoas(112),
    example: '172.16.128.0/24 => 64497',
    waiting: 0,
  });
  const others = ['172.16.128.0/20-24 => 64498', '172.16.200.0/25 => 64498'];
  others.push('172.16.144.0/20 => 64498', '172.16.160.0/20-24 => 0');
  await update(seller, ...others.map((roa) => `A: ${roa}`));
  const partly = await publishedWith({ AS64497: 128, AS64498: 3, AS0: 1, AS64510: 1 });
  const found = await review(renumbered, partly);
  expect(found).toMatchObject({ isHarmless: false, losses: lostRoas(96), waiting: 4 });
  await update(seller, ...others.map((roa) => `R: ${roa}`), ...roas('A', 64_497, 128, 240));
  renumbered = await publishedWith({ AS64497: 240, AS64510: 1 });
});

test('a CA that vanishes is a loss, unless it has expired or has no certificate', async () => {
  const given = { offered: snapshotOf(first, seller), limits: { percent: 20, least: 1 } };
  // Its manifest and its CRL are no payloads.
  const limits = { percent: 20, least: 2 };
  expect(await review(first, first, { ...given, limits })).toMatchObject({ isHarmless: true });
  const points = [`${repository}${customer}/0/`];
  expect(await review(first, first, given)).toMatchObject({ isHarmless: false, points });
  const later = { ...given, nowMs: Date.now() + 2 * dayMs };
  expect(await review(first, first, later)).toMatchObject({ isHarmless: true, points: [] });
  const orphan = bed.copyOf(first);
  for (const file of globSync(`${orphan}/${seller}/0/*.cer`)) rmSync(file);
  expect(await review(orphan, first, given)).toMatchObject({ isHarmless: true, points: [] });
});

describe('after a transfer', () => {
  let repaired: string;
  /** The RIR's new certificate, and our former objects. */
  let held: string;

  beforeAll(async () => {
    bed.krillc(`children update --ca testbed --child ${seller} --ipv4 172.16.0.0/17`);
    bed.krillc(`parents refresh --ca ${seller}`);
    repaired = await publishedWith({ AS64497: 128, AS64510: 1 });
    held = bed.copyOf(repaired);
    for (const ca of [seller, customer]) {
      rmSync(join(held, ca), { recursive: true });
      cpSync(join(renumbered, ca), join(held, ca), { recursive: true });
    }
  });

  test('the repair is no loss, and the ROAs of the CA and its customer wait for it', async () => {
    expect(vrpsIn(held)).toEqual({});
    // 128 ROAs, and the customer's certificate and ROA.
    const found = await review(held, repaired);
    expect(found).toMatchObject({ isHarmless: true, losses: lostRoas(0), waiting: 130 });
  });

  test('the certificate of a CA outside Krill is fetched from its parent', async () => {
    const data = bed.copyOf(bed.data);
    writeFileSync(join(data, `ca_objects/${seller}.json`), '');
    const withdrawn = bed.copyOf(repaired);
    for (const file of globSync(`${withdrawn}/testbed/0/*.cer`)) rmSync(file);
    const found = [];
    for (const parent of [renumbered, null, repaired, withdrawn]) {
      found.push((await review(held, repaired, { data, shell: bed.shellFor(parent) })).isHarmless);
    }
    expect(found).toEqual([false, false, true, true]);
  });

  test('the audit does not report the invalid ROAs as pending', async () => {
    const own = { uri: `${repository}${seller}/`, tree: join(held, seller) };
    const now = () => Date.now() + 3 * minuteMs;
    const cas = await bed.audit({ own, shell: bed.shellFor(held), now });
    expect(cas.find(({ handle }) => handle === seller)).toMatchObject({ valid: 0, pending: [] });
  });
});
