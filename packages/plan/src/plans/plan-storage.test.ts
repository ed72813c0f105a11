import { describe, expect, test } from '@jest/globals';
import { hostName, parseIp, paths } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import * as three from '../testing/observations.ts';
import { planStorage } from './plan-storage.ts';

const { h1, h2, h3, formed, desired } = three;
const h4 = parseIp('10.55.0.4');
const brick = (ip: typeof h1) => ({ host: hostName(ip), path: paths.brick });

/** The steps for the copies when a fourth server replaces the third. */
function copies(change: Partial<Observed>): readonly string[] {
  const nodes = [h1, h2, h4];
  const volume = { ...desired.volume, bricks: nodes.map(brick) };
  const peers = [...(change.peers ?? formed.peers), three.peer(h4)];
  const facts = new Map([...(change.facts ?? formed.facts), [h4, three.factsOf(h4)]]);
  const observed = { ...formed, ...change, peers, facts };
  return planStorage(observed, { ...desired, nodes, volume }).flatMap((step) => {
    if (step.kind === 'volume.heal') return [`heal ${step.bricks}`];
    if (step.kind === 'volume.replaceBrick')
      return [`put ${step.brick.host} for ${step.lost.host}`];
    if (step.kind === 'volume.addBrick') return [`add ${step.brick.host} for ${step.replica}`];
    if (step.kind === 'volume.removeBrick') return [`drop ${step.brick.host} to ${step.replica}`];
    return [];
  });
}

/** The servers that the volume admits while this plan runs; null if that does not change. */
function allowed(change: Partial<Observed>): string | undefined | null {
  const options = (nodes: readonly string[]) => ({ 'auth.allow': nodes.join(',') });
  const found = { ...desired.volume, status: 'started', options: options(three.nodes) } as const;
  const volume = { ...desired.volume, options: options([h1, h2]) };
  const wanted = { ...desired, nodes: [h1, h2], volume };
  const [set] = planStorage({ ...formed, volume: found, ...change }, wanted);
  return set?.kind === 'volume.set' ? set.options['auth.allow'] : null;
}

describe('a node that leaves', () => {
  test.each<readonly [string, Partial<Observed>, string]>([
    ['may mount until it has gone', {}, [h1, h2, hostName(h3), h3].join()],
    [
      'may mount no more from the first step on when it is dead',
      three.thirdIsDead,
      [h1, h2].join(),
    ],
    [
      'is not shut out before the volume was read',
      { ...three.thirdIsDead, mounted: false, contents: null },
      [h1, h2, hostName(h3), h3].join(),
    ],
  ])('%s', (_what, change, expected) => {
    expect(allowed(change)).toBe(expected);
  });
});

describe('a brick that moves', () => {
  test('is created and healed before the old one is removed', () => {
    expect(copies({})).toEqual([
      `add ${hostName(h4)} for 4`,
      'heal 4',
      `drop ${hostName(h3)} to 3`,
    ]);
  });

  test('is healed before the old one is removed, also after an interrupted run', () => {
    const bricks = [h1, h2, h3, h4].map(brick);
    const volume = { ...desired.volume, status: 'started', bricks, replica: 4 } as const;
    const made = { volume, online: bricks };
    expect(copies(made)).toEqual(['heal 4', `drop ${hostName(h3)} to 3`]);
  });

  test.each<readonly [string, Partial<Observed>]>([
    ['whose agent is silent', { facts: three.except(formed.facts, h3, null) }],
    ['of which glusterd says nothing', { ...three.thirdIsDead, online: null }],
  ])('%s is not lost', (_what, change) => {
    expect(copies(change)[0]).toBe(`add ${hostName(h4)} for 4`);
  });

  test('is removed only with consent if its node stays in the cluster', () => {
    const bricks = [h1, h2].map(brick);
    const fewer = { ...desired, volume: { ...desired.volume, bricks, replica: 2 } };
    const volume = { ...desired.volume, status: 'started' } as const;
    const steps = planStorage({ ...formed, volume, online: volume.bricks }, fewer);
    expect(steps.filter(({ kind }) => kind === 'volume.removeBrick')).toEqual([
      expect.objectContaining({ brick: brick(h3), replica: 2, destructive: true }),
    ]);
  });

  test('takes the place of a lost one at once, and heals later', () => {
    expect(copies(three.thirdIsDead)).toEqual([`put ${hostName(h4)} for ${hostName(h3)}`]);
  });
});

describe("a new brick's host", () => {
  const met = (third: Partial<Observed['peers'][number]>): readonly string[] => {
    const nodes = [h1, h2, h4];
    const volume = { ...desired.volume, bricks: nodes.map(brick) };
    const peers = [three.peer(h2), { ...three.peer(h3), ...third }, three.peer(h4)];
    const facts = new Map([...formed.facts, [h4, three.factsOf(h4)]]);
    return planStorage({ ...formed, peers, facts }, { ...desired, nodes, volume }).flatMap(
      (step) => (step.kind === 'peers.await' ? [step.node] : []),
    );
  };

  test('is known by name to all peers that are connected, also the one that leaves', () => {
    expect(met({})).toEqual([h2, h3, h4]);
  });

  test('need not be known to a peer whose glusterd is broken', () => {
    expect(met({ connected: false })).toEqual([h2, h4]);
  });
});
