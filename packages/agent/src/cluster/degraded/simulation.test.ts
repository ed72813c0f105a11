// The agents' real gauges, exchange and decision, on a network in memory.
import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import {
  type Decision,
  decideShutOut,
  degradedFaults,
  type HealthReport,
  type Ip,
  noShutOuts,
  parseIp,
} from '@krillmanager/core';
import fc from 'fast-check';
import { exchangeReports } from './exchange-reports.ts';
import { nextStrain, tickMs } from './strain.ts';

type LinkState = 'ok' | 'cut' | 'small' | 'lossy';

/** Nodes are numbered from 0. */
interface Weather {
  readonly link?: (from: number, to: number) => LinkState;
  readonly stalled?: readonly number[];
  readonly down?: readonly number[];
  /** These agents get no processor. */
  readonly paused?: readonly number[];
  /** These agents are too busy to finish a handshake with node 0. */
  readonly slow?: readonly number[];
  /** All agents answer late. */
  readonly busy?: true;
  readonly earlierRelease?: readonly number[];
}

async function simulate(count: number) {
  const nodes = Array.from({ length: count }, (_, at) => parseIp(`10.0.0.${at + 1}`));
  let weather: Weather = {};
  let nowMs = 1;
  const isAway = (at: number) => [...(weather.down ?? []), ...(weather.paused ?? [])].includes(at);
  const isEarlier = (at: number) => weather.earlierRelease?.includes(at) === true;
  const way = (from: number, to: number): LinkState =>
    isAway(to) ? 'cut' : (weather.link?.(from, to) ?? 'ok');
  const hears = (from: number, to: number) => way(from, to) !== 'cut' && way(to, from) !== 'cut';
  const isCut = (from: number, to: number) => !hears(from, to) && !weather.paused?.includes(to);
  const answerers: ReturnType<typeof exchangeReports>['answer'][] = [];

  const agents = nodes.map((self, at) => {
    const state = { decision: null as Decision | null, unanswered: 0, strain: 0 };
    const own = (): HealthReport => ({
      disks: [{ path: '/', strain: state.strain, waitsMs: state.unanswered * tickMs, usualMs: 1 }],
      brick: at < 3 ? { complete: true, aheadOf: [], runs: true, strain: 0 } : null,
      links: exchange.links(),
      unheard: nodes.filter((_, to) => to !== at && !hears(at, to)),
      isManager: at < 3,
      hasKrill: false,
      proposal: state.decision?.proposal ?? null,
    });
    const exchange = exchangeReports(
      {
        self,
        own,
        way: (host) => ({ host }),
        hears: (ip) => hears(at, nodes.indexOf(ip)),
        findLosses: async () =>
          nodes.filter((_, to) => weather.link?.(at, to) === 'small' || isCut(at, to)),
        countRetransmissions: async () =>
          new Map(nodes.map((ip, to) => [ip, way(at, to) === 'lossy' ? nowMs : 0])),
        mtu: () => 0,
        monotonicMs: () => nowMs,
      },
      ({ way: address, question, answers, heard }) => {
        const to = nodes.indexOf(address().host as Ip);
        const write = (line: string) => answers(heard)(Buffer.from(line));
        return {
          beat: () => {
            const lateMs = way(at, to) === 'lossy' || weather.busy ? 300 : 0;
            if (['cut', 'small'].includes(way(at, to)) || !hears(at, to) || isEarlier(to)) return;
            if (to === 0 && weather.slow?.includes(at)) return;
            answerers[to]?.({ write })(Buffer.from(question(nowMs - lateMs)));
          },
          isRefused: () => isEarlier(to),
          isUnrouted: () => false,
          problem: () => '',
          close: () => undefined,
        };
      },
    );
    exchange.setOthers(nodes.filter((ip) => ip !== self));
    answerers.push(exchange.answer);
    const tick = (): void => {
      state.unanswered = weather.stalled?.includes(at) ? state.unanswered + 1 : 0;
      state.strain = nextStrain(state.strain, state.unanswered);
      exchange.tick();
      const reports = new Map([[self, own()], ...exchange.reports()]);
      const cluster = { nodes, drained: [], managers: 3, bricks: nodes.slice(0, 3), isOn: true };
      const picture = { ...cluster, reports, refusing: exchange.refusing() };
      state.decision = decideShutOut(picture, state.decision?.memory ?? noShutOuts, nowMs);
    };
    return { tick, state };
  });

  const running = () => agents.filter((_, at) => !isAway(at) && !isEarlier(at));
  const decisions = () => running().flatMap(({ state }) => state.decision ?? []);
  const inForce = () => [
    ...new Set(decisions().flatMap(({ shutOut: it }) => (it ? `${it.kind} ${it.nodes}` : []))),
  ];
  /** @returns all that was shut out meanwhile */
  const pass = async (seconds: number, next: Weather = {}): Promise<readonly string[]> => {
    weather = next;
    const seen = new Set<string>();
    for (let second = 0; second < seconds; second++) {
      nowMs += tickMs;
      for (const { tick } of running()) tick();
      await setImmediate();
      const now = inForce();
      if (now.length > 1) throw new Error(`shut out at once: ${now.join('; ')}`);
      for (const each of now) seen.add(each);
    }
    return [...seen];
  };
  await pass(2);
  return { nodes, pass, inForce, decisions };
}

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
  ['an agent is paused', 60, { paused: [1] }],
])('nothing is shut out if %s, nor afterwards', async (_, seconds, weather) => {
  const { pass } = await simulate(3);
  expect([...(await pass(seconds, weather)), ...(await pass(30))]).toEqual([]);
});

test.each<[string, Weather]>([
  ['is down', { down: [1] }],
  ['has an earlier release', { earlierRelease: [1] }],
])('a node with a stalled disk stays while another one %s', async (_, weather) => {
  const { pass } = await simulate(3);
  expect(await pass(60, { ...weather, stalled: [0] })).toEqual([]);
  expect(await pass(10, { stalled: [0] })).toEqual(['node 10.0.0.1']);
});

test('a shut-out ends within seconds if another node dies', async () => {
  const { pass, inForce } = await simulate(3);
  await pass(15, { stalled: [0] });
  await pass(10, { stalled: [0], down: [1] });
  expect(inForce()).toEqual([]);
});

test('a node stays shut out if its stalled disk stops its agent, too', async () => {
  const { pass, inForce } = await simulate(3);
  await pass(15, { stalled: [0] });
  await pass(100, { paused: [0] });
  expect(inForce()).toEqual(['node 10.0.0.1']);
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
  await fc.assert(fc.asyncProperty(matrices, holds), { seed: 56, numRuns: 15 });
});
