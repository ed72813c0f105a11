import { describe as about, expect, test } from '@jest/globals';
import { healOptions } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import { certificate, steps } from '../testing/init-steps.ts';
import * as three from '../testing/observations.ts';

const { contents, desired, except, formed, h1, h2, h3, withContents } = three;

const service = (change: object) => ({ services: [{ ...three.krillService, ...change }] });
const krill = (change: object) => withContents({ krill: { ...contents.krill, ...change } });
const status = (change: object) => ({
  status: except(formed.status, h2, three.statusOf(h2, change)),
});
const refused = (startOver: boolean, waits = false) =>
  status({ krillRefusal: { because: 'of this', todo: 'that', startOver, waits, atMs: 0 } });
const facts = (change: object) => {
  const known = formed.facts.get(h2) ?? three.factsOf(h2);
  return { facts: except(formed.facts, h2, { ...known, ...change }) };
};
const options = { ...desired.volume.options, 'network.ping-timeout': '42' };
const volume = { ...desired.volume, status: 'started' as const };
const joining = ['join.open', 'member.await 2', 'join.close'];
const { swarmNode } = three;

about('a formed cluster', () => {
  test.each<readonly [string, Partial<Observed>, readonly string[]]>([
    ['whose agent stands still here', { agentEnabled: false }, ['agent.enable 1']],
    [
      'with a GlusterFS set to the other family',
      facts({ gluster: { ...three.factsOf(h2).gluster, family: 'ipv6' } }),
      ['glusterd.speak 2'],
    ],
    ['with a node that has no name', { named: [h1, h2] }, ['names.assign']],
    ['with names too many', { named: [h1, h2, h3, three.peer(h3).hosts[0] as typeof h1] }, []],
    [
      'whose options drifted',
      { volume: { ...volume, options: { ...options, 'auth.allow': 'km-*' } } },
      ['volume.set'],
    ],
    [
      'with other options beside ours',
      { volume: { ...volume, options: { ...volume.options, 'auth.allow': 'km-*' } } },
      [],
    ],
    ['whose volume is stopped', { volume: { ...volume, status: 'stopped' } }, ['volume.start']],
    [
      'whose volume never started',
      { volume: { ...volume, status: 'created', options: { ...volume.options, ...healOptions } } },
      ['volume.start'],
    ],
    [
      'whose new volume lacks the options for heals',
      { volume: { ...volume, status: 'created' } },
      ['volume.set', 'volume.start'],
    ],
    ['whose settings drifted', withContents({ settings: null }), ['settings.publish']],
    [
      'whose settings are written in another order',
      withContents({
        settings: Object.fromEntries(
          Object.entries(three.settings).toReversed(),
        ) as typeof three.settings,
      }),
      [],
    ],
    ['without a certificate', withContents({ certificate: null }), ['certificate.issue']],
    ['with a name too few', certificate({ names: ['krill.lab'] }), ['certificate.issue']],
    [
      'with a name too many',
      certificate({ names: ['rrdp.lab', 'x', 'krill.lab', 'rsync.lab'] }),
      [],
    ],
    [
      'whose certificate has 30 days left',
      certificate({ notAfterMs: three.nowMs + 30 * three.dayMs }),
      [],
    ],
    [
      'whose certificate has less',
      certificate({ notAfterMs: three.nowMs + 30 * three.dayMs - 1 }),
      ['certificate.issue'],
    ],
    [
      'whose certificate is for the future',
      certificate({ notBeforeMs: three.nowMs + 1, notAfterMs: three.nowMs + 90 * three.dayMs }),
      ['certificate.issue'],
    ],
    ['whose join material was left behind', withContents({ joinOpen: true }), ['join.close']],
    [
      'with a node that is not recorded',
      withContents({ members: except(contents.members, h2, null) }),
      [...joining, 'swarm.label 2'],
    ],
    [
      'with a record of a node that has gone',
      { swarmNodes: [swarmNode(h1), swarmNode(h3)] },
      [...joining, 'swarm.label 2', 'swarm.promote 2'],
    ],
    [
      'that did not record this node',
      withContents({ members: except(contents.members, h1, null) }),
      ['member.await 1', 'swarm.label 1'],
    ],
    [
      'with a manager too few',
      { swarmNodes: [swarmNode(h1), swarmNode(h2), swarmNode(h3, { role: 'worker' })] },
      ['swarm.promote 3'],
    ],
    [
      'with a manager too few, and that node down',
      {
        swarmNodes: [swarmNode(h1), swarmNode(h2), swarmNode(h3, { role: 'worker', ready: false })],
      },
      [],
    ],
    [
      'with a node that may not run Krill',
      { swarmNodes: [swarmNode(h1), swarmNode(h2, { labels: { zone: 'a' } }), swarmNode(h3)] },
      ['swarm.label 2'],
    ],
    [
      'a manager took the label from a node that cannot run Krill',
      {
        swarmNodes: [
          swarmNode(h1),
          swarmNode(h2, { labels: { krill: 'lost-volume' } }),
          swarmNode(h3),
        ],
      },
      [],
    ],
    [
      'where nothing was prepared for Krill',
      krill({ prepared: false }),
      ['krill.prepare', 'krill.await'],
    ],
    [
      "whose token of Krill's administrator is lost",
      krill({ token: null }),
      ['krill.token', 'krill.await'],
    ],
    [
      'whose Krill was never permitted',
      krill({ state: 'absent' }),
      ['krill.permit', 'krill.await'],
    ],
    ['whose Krill has its permit', krill({ state: 'absent', permit: true }), ['krill.await']],
    ['whose Krill is being initialised', krill({ state: 'initialising' }), ['krill.await']],
    ['whose Krill is not started', refused(false), ['krill.await']],
    [
      'whose Krill answers, and was not started before',
      status({
        krillRefusal: { because: 'of this', todo: 'that', startOver: true, atMs: 0 },
        parts: [{ name: 'krill', id: 'x', running: true, healthy: true }],
      }),
      [],
    ],
    ['whose Krill runs, and another one waits for its locks', refused(false, true), []],
    [
      "whose Krill's initialisation died, but goes on",
      { ...refused(false), ...krill({ state: 'initialising' }) },
      ['krill.await'],
    ],
    [
      "whose Krill's initialisation died and cannot go on",
      { ...refused(true), ...krill({ state: 'initialising' }) },
      [
        ...['service.remove', 'krill.startOver', 'krill.prepare'],
        ...['krill.permit', 'service.apply', 'krill.await'],
      ],
    ],
    [
      'whose Krill was started over, as an old refusal does not know',
      { ...refused(true), ...krill({ state: 'initialised' }) },
      ['krill.await'],
    ],
    ['without the service of Krill', { services: [] }, ['service.apply', 'krill.await']],
    ['with another Krill', service({ specHash: 'x' }), ['service.apply', 'krill.await']],
    ['whose Krill does not run', service({ running: 0, nodeId: null }), ['krill.await']],
    [
      'with a node that was told to serve something else',
      withContents({ wanted: except(contents.wanted, h2, 'x') }),
      ['serving.roll 2'],
    ],
    [
      'with a node that was told nothing',
      withContents({ wanted: except(contents.wanted, h2, null) }),
      ['serving.assign', 'serving.await 2'],
    ],
    [
      'with a node that serves something else',
      status({ serving: { hash: 'x', healthy: true, ready: true } }),
      ['serving.await 2'],
    ],
    [
      'with a node that does not serve',
      status({ serving: { hash: three.hash, healthy: false, ready: true } }),
      ['serving.await 2'],
    ],
    ['with a node that has forgotten the names', facts({ named: [] }), []],
  ])('%s', (_what, change, expected) => {
    expect(steps(change)).toEqual(expected);
  });

  test('whose volume cannot be read here is not created again: the volume is mounted first', () => {
    const blind = { mounted: false, contents: null };
    expect(steps(blind)).toEqual(['volume.mount']);
    const stopped = { ...volume, status: 'stopped' } as const;
    expect(steps({ ...blind, volume: stopped })).toEqual(['volume.start', 'volume.mount']);
  });

  test('whose volume cannot be read here keeps all bricks, because no consent was given yet', () => {
    const nodes = [h1, h2];
    const smaller = { nodes, volume: { ...desired.volume, replica: 2 } };
    const blind = { mounted: false, contents: null };
    expect(steps(blind, smaller)).toEqual(['volume.mount']);
    expect(steps({}, smaller)).toContain('volume.removeBrick');
  });

  test('whose volume was never started counts as new', () => {
    const created = { ...volume, status: 'created' } as const;
    const planned = steps({ mounted: false, contents: null, volume: created });
    expect(planned).toEqual(expect.arrayContaining(['volume.mount', 'cluster.found']));
  });
});
