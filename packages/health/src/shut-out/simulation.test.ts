import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { degradedFaults } from './decide/degraded-faults.ts';
import { checkSequences } from './testing/check-sequences.ts';
import { type LinkState, simulate, type Weather } from './testing/simulate-nodes.ts';

const between =
  (state: LinkState, ...pairs: readonly string[]) =>
  (from: number, to: number): LinkState =>
    pairs.includes(`${from}${to}`) ? state : 'ok';

test.each<[string, Weather, string, RegExp]>([
  ['a stalled disk', { stalled: [1] }, 'node 10.0.0.2', /^the disk of 10.0.0.2 has not finished/],
  ['a cut link', { link: between('cut', '02') }, 'link 10.0.0.1,10.0.0.3', /do not reach/],
  ['a wrong MTU', { link: between('small', '20') }, 'link 10.0.0.1,10.0.0.3', /full-size/],
  ['a lossy link', { link: between('lossy', '01') }, 'link 10.0.0.1,10.0.0.2', /lose many packets/],
])('%s is shut out, is named by all, and comes back', async (_, weather, shutOut, text) => {
  const { pass, inForce, decisions } = await simulate(3);
  expect(await pass(15, weather)).toEqual([shutOut]);
  for (const decision of decisions()) {
    expect(degradedFaults(decision).map(({ what }) => what)).toEqual([expect.stringMatching(text)]);
  }
  await pass(30);
  expect(inForce()).toEqual([]);
});

test('a node that loses large packets to all others is shut out, although it cannot report', async () => {
  const link = between('small', '01', '10', '21', '12');
  expect(await (await simulate(3)).pass(15, { link })).toEqual(['node 10.0.0.2']);
});

test('a stall that comes and goes adds up', async () => {
  const { pass, inForce } = await simulate(3);
  for (let round = 0; round < 4; round++) {
    await pass(4);
    await pass(5, { stalled: [0] });
  }
  expect(inForce()).toEqual(['node 10.0.0.1']);
});

test.each<[string, number, Weather]>([
  ['a backup freezes a file system', 6, { stalled: [1] }],
  ['all disks stall', 60, { stalled: [0, 1, 2] }],
  ['a node is down', 60, { down: [1] }],
  ['a node is cut off from all', 60, { link: between('cut', '10', '12') }],
  ['a busy agent gets no answer from one other', 60, { slow: [1] }],
  ['all agents answer late', 60, { busy: true }],
  ['all links lose packets', 60, { link: () => 'lossy' }],
  ['an agent is frozen', 60, { frozen: [1] }],
  ['an agent is stopped', 60, { stopped: [1] }],
  ['an agent is stopped while all bricks are slow', 60, { stopped: [1], busy: true }],
  ['a brick is busy while its agent is stopped', 60, { stopped: [1], sluggish: [1] }],
  ['a backup freezes a node whose agent is stopped', 6, { stopped: [1], stalled: [1] }],
  ['all disks stall while an agent is stopped', 60, { stopped: [1], stalled: [0, 1, 2] }],
  ['all bricks are busy while an agent is frozen', 60, { frozen: [1], sluggish: [0, 1, 2] }],
  ['one of three slow disks is the slowest', 60, { frozen: [1], sluggish: [1], writeMs: 50 }],
  ['a node drops off the network twice', 36, { flapping: [1] }],
  ['our own transfer fills a link', 60, { link: between('lossy', '01'), transfers: true }],
])('nothing is shut out if %s, nor afterwards', async (_, seconds, weather) => {
  const { pass } = await simulate(3);
  expect([...(await pass(seconds, weather)), ...(await pass(30))]).toEqual([]);
});

test.each<[string, Weather]>([
  ['is down', { down: [1] }],
  ['has an earlier release', { stopped: [1] }],
])('a node with a stalled disk stays while another one %s', async (_, weather) => {
  const { pass } = await simulate(3);
  expect(await pass(60, { ...weather, stalled: [0] })).toEqual([]);
  expect(await pass(12, { stalled: [0] })).toEqual(['node 10.0.0.1']);
});

test('a shut-out ends within seconds if another node dies', async () => {
  const { pass, inForce } = await simulate(3);
  await pass(15, { stalled: [0] });
  await pass(10, { stalled: [0], down: [1] });
  expect(inForce()).toEqual([]);
});

test.each<[Weather, number, string]>([
  [{ starved: [1] }, 15, 'node-unresponsive'],
  [{ frozen: [1], sluggish: [1] }, 15, 'node-unresponsive'],
  [{ stopped: [1], stalled: [1] }, 15, 'node-unresponsive'],
  [{ flapping: [1] }, 50, 'node-flaps'],
])('the healthy nodes shut out %j within %d s, and keep it out', async (weather, seconds, code) => {
  const { pass, isRejected, decisions } = await simulate(3);
  await pass(seconds, weather);
  for (let second = 0; second < 200; second++) {
    expect(isRejected(1)).toBe(true);
    await pass(1, weather);
  }
  expect(decisions().flatMap(degradedFaults)[0]?.code).toBe(code);
  await pass(70);
  expect(decisions().flatMap(degradedFaults)).toEqual([]);
});

test.each<Weather>([{ stopped: [0, 1] }, { stopped: [0], down: [1] }])(
  'a stalled node without its agent is out after %j, and its disk is named',
  async (weather) => {
    const { pass, isRejected, decisions } = await simulate(3);
    await pass(15, { stalled: [0] });
    await pass(60, { stopped: [0] });
    await pass(60, weather);
    await pass(60, { stopped: [0] });
    expect(isRejected(0)).toBe(true);
    expect(decisions().flatMap(degradedFaults)).toMatchObject([
      { code: 'disk-stalls' },
      { code: 'disk-stalls' },
    ]);
  },
);

test('a shut-out ends if a remaining brick fails while its agent restarts', async () => {
  const { pass, inForce } = await simulate(3);
  await pass(15, { stalled: [0] });
  await pass(10, { stalled: [0], stopped: [1], brickDown: [1] });
  expect(inForce()).toEqual([]);
});

test('a stalled disk is still named when its node has become unresponsive', async () => {
  const { pass, decisions } = await simulate(3);
  await pass(15, { stalled: [0], isPaused: true });
  await pass(30, { starved: [0], isPaused: true });
  expect(decisions().flatMap(degradedFaults)[0]?.code).toBe('disk-stalls');
});

test('an outage is no proof of health', async () => {
  const { pass, isRejected } = await simulate(3);
  await pass(15, { stalled: [0] });
  await pass(10, { down: [0] });
  await pass(60, { stopped: [0] });
  expect(isRejected(0)).toBe(true);
});

test('a pause prevents a new shut-out, but not one that had to end for a moment', async () => {
  const { pass, isRejected } = await simulate(3);
  const paused = { stalled: [0], isPaused: true };
  const states = [];
  for (const weather of [paused, { stalled: [0] }, { ...paused, brickDown: [1] }, paused]) {
    await pass(15, weather);
    states.push(isRejected(0));
  }
  expect(states).toEqual([false, true, false, true]);
});

test('of five nodes, a starved one is named although another one is down', async () => {
  const { pass, decisions } = await simulate(5);
  await pass(20, { starved: [0], down: [4] });
  expect(decisions().flatMap(degradedFaults)[0]?.code).toBe('node-unresponsive');
});

test('a starved node without a brick is shut out, but not one whose agent is stopped', async () => {
  const { pass } = await simulate(5);
  expect(await pass(30, { stopped: [3] })).toEqual([]);
  expect(await pass(20, { starved: [4] })).toEqual(['node 10.0.0.5']);
});

test('undrain readmits a repaired node at once, but not one that still stalls', async () => {
  const { pass, undrain, isRejected } = await simulate(3);
  await pass(15, { stalled: [0] });
  undrain(0);
  await pass(1, { stalled: [0] });
  await pass(8);
  expect(isRejected(0)).toBe(true);
  undrain(0);
  await pass(1);
  expect(isRejected(0)).toBe(false);
});

test('sequences of faults keep progress and freshness, and harm no healthy node', async () => {
  await checkSequences({ seed: 70, numRuns: 25 });
});

const linkState = fc.oneof(
  { arbitrary: fc.constant<LinkState>('ok'), weight: 8 },
  fc.constantFrom<LinkState>('cut', 'small'),
);
const matrices = fc.constantFrom(3, 3, 4, 5).chain((count) =>
  fc.tuple(
    fc.constant(count),
    fc.array(fc.array(linkState, { minLength: 25, maxLength: 25 }), {
      minLength: 2,
      maxLength: 2,
    }),
    fc.nat(20),
  ),
);

test('with random links, only what fails is shut out, and Krill has a node that reaches all', async () => {
  const holds = async ([count, [first = [], last = []], seconds]: [
    number,
    LinkState[][],
    number,
  ]) => {
    const { nodes, pass, inForce, decisions } = await simulate(count);
    const linkOf = (matrix: readonly LinkState[]) => (from: number, to: number) =>
      from === to ? 'ok' : (matrix[from * 5 + to] ?? 'ok');
    const link = linkOf(last);
    const isGood = (a: number, b: number) => link(a, b) === 'ok' && link(b, a) === 'ok';
    await pass(seconds, { link: linkOf(first) });
    await pass(45, { link });
    const central = nodes.filter((_, a) => nodes.every((_, b) => isGood(a, b)));
    const bad = nodes.flatMap((one, a) =>
      nodes.flatMap((other, b) => (a < b && !isGood(a, b) ? [`${one},${other}`] : [])),
    );
    if (bad.length <= 1) expect(inForce()).toEqual(bad.map((pair) => `link ${pair}`));
    for (const { shutOut, unfit } of decisions()) {
      const [out] = shutOut?.kind === 'node' ? shutOut.nodes : [];
      if (out !== undefined) expect(bad.filter((pair) => !pair.includes(out))).toEqual([]);
      else if (central.length > 0) {
        expect(nodes.filter((ip) => !unfit.includes(ip))).toEqual(central);
      }
      expect(unfit.length).toBeLessThan(count);
    }
    // Twice the first wait, because the first matrix may have caused a shut-out, too.
    await pass(50);
    expect(decisions().flatMap(degradedFaults)).toEqual([]);
  };
  await fc.assert(fc.property(matrices, holds), { seed: 56, numRuns: 15 });
});
