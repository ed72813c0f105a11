import { describe, expect, test } from '@jest/globals';
import { hostName, type Ip, type NodeFacts, parseIp, paths } from '@krillmanager/core';
import { factsOf, h1, h2, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import {
  contents,
  desired,
  except,
  formed,
  joinSecret,
  peer,
  thirdIsDead,
  untouched,
  withContents,
} from '../testing/observations.ts';
import { preflight, preflightHere } from './preflight.ts';

/** All new servers have proved their join secret. */
function output(observed: Observed, wanted: Desired) {
  const joinSecrets = new Map(wanted.nodes.map((ip) => [ip, joinSecret]));
  return preflight({ ...observed, joinSecrets }, wanted).map(({ message }) => message);
}

const h4 = parseIp('10.55.0.4');

describe('a volume with an arbiter', () => {
  const volume = { ...desired.volume, status: 'started', arbiter: true } as const;

  test('cannot lose or gain the arbiter', () => {
    expect(output({ ...formed, volume }, desired)).toEqual([
      'the volume has an arbiter, but storage.arbiter is not set',
    ]);
    const wanted = { ...desired, volume: { ...desired.volume, arbiter: true } } as const;
    expect(output({ ...formed, volume }, wanted)).toEqual([]);
    expect(output(formed, wanted)).toEqual([
      'the volume has no arbiter, but storage.arbiter is set',
    ]);
  });

  test('cannot call a data brick the arbiter', () => {
    const settings = { ...desired.settings, storage: { ...desired.settings.storage, arbiter: h2 } };
    expect(output({ ...formed, volume }, { ...desired, volume, settings })).toEqual([
      "the volume's arbiter is 10.55.0.3, but storage.arbiter is 10.55.0.2",
    ]);
  });

  test('keeps the nodes that have its bricks', () => {
    const two = {
      ...desired,
      nodes: [h1, h2],
      volume: { ...desired.volume, arbiter: true },
    } as const;
    expect(output({ ...formed, volume }, two)).toEqual([
      '10.55.0.3 has a brick of a volume with an arbiter',
    ]);
  });

  test.each([
    ['a lost arbiter, by the one that is named now', h3, [h1, h2, h4], []],
    ['a lost brick', h2, [h1, h4, h3], []],
    ['a lost brick, but not by an arbiter', h2, [h1, h3, h4], [h2]],
  ])('checks the replacement of %s', (_what, lost, [...nodes], refused) => {
    const facts = except(except(formed.facts, lost, null), h4, factsOf(h4));
    const online = volume.bricks.filter(({ host }) => host !== hostName(lost));
    const bricks = nodes.map((ip) => ({ host: hostName(ip), path: paths.brick }));
    const wanted = { ...desired, nodes, volume: { ...desired.volume, bricks, arbiter: true } };
    const peers = [h2, h3, h4].map((ip) => ({ ...peer(ip), connected: ip !== lost }));
    const seen = { ...formed, volume, facts, online, peers };
    expect(output(seen, wanted as Desired)).toEqual(
      refused.map((ip) => `${ip} has a brick of a volume with an arbiter`),
    );
  });
});

describe('a removal', () => {
  const without = (...staying: Ip[]): Desired => ({ ...desired, nodes: staying });

  test('of a dead node, or of any node while all others answer, is allowed', () => {
    expect(output({ ...formed, ...thirdIsDead }, without(h1, h2))).toEqual([]);
    expect(output(formed, without(h1, h2))).toEqual([]);
  });

  test('that leaves no majority is refused', () => {
    expect(output({ ...formed, ...thirdIsDead }, without(h1, h3))).toEqual([
      'without 10.55.0.2 only 1 of 2 nodes would answer, which is no majority',
      'without 10.55.0.2 only 1 of 2 bricks would answer, which is no majority',
      'only 1 of the 2 remaining Swarm managers would answer, which is no majority',
    ]);
  });

  const copies = desired.volume.bricks;
  const two = { ...without(h1, h2), volume: { ...desired.volume, replica: 2 } };

  test.each([
    [
      'the only other brick does not run',
      copies.filter((_, at) => at !== 1),
      'without 10.55.0.3 only 1 of 2 bricks would answer, which is no majority',
    ],
    ['glusterd does not say what runs', null, 'glusterd does not say which bricks run'],
  ])('that would lose a good brick is refused: %s', (_what, online, refusal) => {
    expect(output({ ...formed, online }, two)).toEqual([refusal]);
  });

  test('that moves a brick while another one does not run is refused', () => {
    const wanted = without(h1, h3, h4);
    const facts = except(formed.facts, h4, factsOf(h4));
    const met = { peers: [...formed.peers, peer(h4)], facts };
    expect(output({ ...formed, ...met }, wanted)).toEqual([]);
    const down = { ...formed, ...met, online: copies.slice(0, 2) };
    const peers = [peer(h2), { ...peer(h3), connected: false }, peer(h4)];
    expect(output({ ...down, peers }, wanted)).toEqual([
      'the brick on 10.55.0.3 does not run, so no brick can be moved',
    ]);
    // If its server is up, the copy is started first.
    expect(output(down, wanted)).toEqual([]);
  });

  test('that needs a new brick on a silent node is refused; a node that answers gets the brick', () => {
    const h5 = parseIp('10.55.0.5');
    const known = [...desired.nodes, h4, h5];
    const settings = { ...desired.settings, nodes: known };
    const contents = { ...formed.contents, settings } as Observed['contents'];
    const peers = [...formed.peers, { ...peer(h4), connected: false }, peer(h5)];
    const facts = except(formed.facts, h5, factsOf(h5));
    const seen = { ...formed, contents, peers, facts };
    expect(output(seen, without(h1, h2, h4))).toEqual([
      '10.55.0.4 does not answer, but a brick is to be created there',
    ]);
    expect(output(seen, without(h1, h2, h4, h5))).toEqual([]);
  });

  test('down to two nodes must run on the node with the first brick, which becomes the only manager', () => {
    const from = (self: Ip) =>
      output({ ...formed, self, peers: [h1, h2, h3].map(peer) }, { ...two, self, managers: 1 });
    expect(from(h1)).toEqual([]);
    expect(from(h2)).toEqual([
      'the only manager of two nodes must be 10.55.0.1, which has the first brick',
    ]);
  });

  const begun = 'the removal of 10.55.0.3 has begun and is not finished';

  test.each<readonly [string, Partial<Observed>, string]>([
    ['was told to leave', withContents({ evicted: [h3] }), begun],
    ['still leaves', { facts: except(formed.facts, h3, factsOf(h3, { leaving: true })) }, begun],
  ])('of a node that %s is finished before that node comes back', (_what, change, finding) => {
    expect(output({ ...formed, ...change }, desired)).toEqual([finding]);
    expect(output({ ...formed, ...change }, without(h1, h2))).toEqual([]);
  });

  test('of a brick alone is checked in the same way', () => {
    const fewer = { ...desired, volume: { ...desired.volume, replica: 1 } };
    expect(output({ ...formed, online: copies.slice(1) }, fewer)).toEqual([
      'with fewer replicas only 0 of 1 bricks would answer, which is no majority',
    ]);
    expect(output(formed, fewer)).toEqual([]);
  });
});

describe('the directory of a new brick must be empty', () => {
  const replaced = { ...desired, nodes: [h1, h2, h4] };
  const added = { ...desired, nodes: [h1, h2, h3, h4] };
  const volume = { ...desired.volume, replica: 2, bricks: desired.volume.bricks.slice(0, 2) };
  const fewer = { volume: { ...volume, status: 'started' as const }, online: volume.bricks };
  const finding = (ip: Ip) => [`/srv/krillmanager/brick on ${ip} is not empty`];

  test.each<readonly [string, Ip, NodeFacts['brick'], Partial<Observed>, Desired, string[]]>([
    ['on a node that takes the place of another', h4, 'foreign', {}, replaced, finding(h4)],
    ['on one that was removed without power once', h4, 'used', {}, replaced, finding(h4)],
    ['on one whose earlier brick was dropped', h3, 'used', fewer, desired, finding(h3)],
    ['on one that has left and forgotten', h4, 'absent', {}, replaced, []],
    ['and its node holds none: nobody minds', h4, 'foreign', {}, added, []],
    ['and was added by a run that died', h3, 'used', {}, desired, []],
  ])('%s', (_what, ip, brick, change, wanted, expected) => {
    const known = formed.facts.get(ip) ?? factsOf(ip);
    const facts = except(formed.facts, ip, { ...known, brick });
    expect(output({ ...formed, ...change, facts }, wanted)).toEqual(expected);
  });
});

describe('too little disk space', () => {
  const gibibyte = 2 ** 30;
  const disk = (path: string, freeBytes: number) => ({ path, freeBytes, totalBytes: 2 ** 40 });
  const brick = disk(paths.brick, 1.5 * gibibyte);
  const replaced = { ...desired, nodes: [h1, h2, h4] };
  const arbiter = {
    ...desired,
    settings: { ...desired.settings, storage: { ...desired.settings.storage, arbiter: h3 } },
  } as const;
  const finding = (ip: Ip) => [`${ip} has only 1536 MiB free for /srv/krillmanager/brick`];

  test.each<readonly [string, Ip, Observed, Desired, string[]]>([
    ['where a brick is', h2, formed, desired, []],
    ['where a brick is, when another one moves', h2, formed, replaced, []],
    ['where a brick comes', h4, formed, replaced, finding(h4)],
    ['where there is nothing yet', h2, untouched, desired, finding(h2)],
    ['where the arbiter comes', h3, untouched, arbiter, []],
  ])('%s', (_where, ip, seen, wanted, expected) => {
    const known = seen.facts.get(ip) ?? factsOf(ip);
    const facts = new Map([[h4, factsOf(h4)], ...seen.facts, [ip, { ...known, disks: [brick] }]]);
    expect(output({ ...seen, facts }, wanted)).toEqual(expected);
  });
});

test('an interrupted initialisation is started over with the current settings', () => {
  const domains = { ...desired.settings.domains, rrdp: 'right.lab' };
  const wanted = { ...desired, settings: { ...desired.settings, domains } };
  const initialising = withContents({ krill: { ...contents.krill, state: 'initialising' } });
  const refusal = { because: 'it failed', todo: 'run init', startOver: true, atMs: 0 };
  const status = except(formed.status, h2, statusOf(h2, { krillRefusal: refusal }));
  expect(output({ ...formed, ...initialising }, wanted)).toHaveLength(1);
  expect(output({ ...formed, ...initialising, status }, wanted)).toEqual([]);
});

describe('a member that is listed by another of its addresses', () => {
  const other = parseIp('192.0.2.9');
  /** The agent reports the same facts at either address. */
  const met = (ip: Ip, addresses: readonly Ip[]) => {
    const known = formed.facts.get(ip) ?? factsOf(ip);
    return except(formed.facts, other, { ...known, addresses });
  };

  test.each<readonly [string, Ip, readonly Ip[], Partial<Desired>]>([
    ['as it says', h3, [h3, other], {}],
    ['as the member says, where the address is translated', h3, [h3], {}],
    ['and is this server', h1, [h1, other], { self: other }],
  ])('%s: its brick is not mentioned, and no node is evicted', (_what, ip, addresses, change) => {
    const nodes = [...desired.nodes.filter((each) => each !== ip), other];
    const facts = met(ip, addresses);
    const member = { ...(facts.get(ip) ?? factsOf(ip)), addresses: [ip, other] };
    const observed = { ...formed, self: change.self ?? h1, facts: except(facts, ip, member) };
    const wanted = { ...desired, nodes, ...change };
    expect(output(observed, wanted)).toEqual([`${other} is another address of the member ${ip}`]);
    expect(preflightHere(observed, wanted)).toHaveLength(1);
  });

  test('is not confused with a member that got the address of a dead node', () => {
    const known = formed.facts.get(h1) ?? factsOf(h1);
    const dead = { ...formed, ...thirdIsDead };
    const facts = except(dead.facts, h1, { ...known, addresses: [h1, h3] });
    expect(output({ ...dead, facts }, { ...desired, nodes: [h1, h2] })).toEqual([]);
  });

  test('is not confused with a new server that got this address', () => {
    const dead = { ...formed, ...thirdIsDead };
    const facts = except(dead.facts, h4, factsOf(h4, { addresses: [h4, h3] }));
    expect(output({ ...dead, facts }, { ...desired, nodes: [h1, h2, h4] })).toEqual([]);
  });
});
