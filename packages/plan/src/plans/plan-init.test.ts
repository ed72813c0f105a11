import { describe as about, expect, test } from '@jest/globals';
import { parseIp, Secret } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { brief, certificate, steps } from '../testing/init-steps.ts';
import * as three from '../testing/observations.ts';
import { planInit } from './plan-init.ts';

const { contents, desired, except, formed, h1, h2, h3, untouched, withContents } = three;

const ownFiles = { mode: 'own', certificate: '/c.pem', key: '/k.pem' } as const;

const withSettings = (change: object): Partial<Desired> => ({
  settings: { ...three.settings, ...change },
});

about('the plan for untouched servers', () => {
  test('forms the cluster, from the agent to the served files', () => {
    expect(planInit(untouched, desired).steps.map(brief)).toEqual([
      'agent.enable 1',
      'firewall.open 1',
      'node.enrol 2',
      'node.enrol 3',
      'names.assign',
      'pool.probe 2',
      'pool.probe 3',
      'peers.await 2',
      'peers.await 3',
      'volume.create',
      'swarm.init',
      'volume.start',
      'volume.mount',
      'cluster.found',
      'certificate.issue',
      'settings.publish',
      'join.open',
      'krill.prepare',
      'member.await 1',
      'member.await 2',
      'member.await 3',
      'join.close',
      'swarm.label 1',
      'swarm.label 2',
      'swarm.label 3',
      'krill.permit',
      'service.apply',
      'serving.assign',
      'swarm.promote 2',
      'swarm.promote 3',
      'krill.await',
      'serving.await 1',
      'serving.await 2',
      'serving.await 3',
    ]);
  });

  test('without Krill and clients while the cluster waits for restored data', () => {
    const stopped = { ...desired, ...withSettings({ stopped: true }) };
    const kinds = planInit(untouched, stopped).steps.map(({ kind }) => kind);
    expect(kinds).toContain('krill.prepare');
    for (const kind of ['krill.permit', 'service.apply', 'krill.await', 'serving.assign']) {
      expect(kinds).not.toContain(kind);
    }
  });

  test('creates the cluster with the new id, and Krill and the sentinel have the same', () => {
    const plan = JSON.stringify(planInit(untouched, desired));
    expect(plan.match(/"id":"\w+"/g)).toEqual(['"id":"c2"', '"id":"c2"']);
    expect(plan).toContain('"krill-supervisor","c2"');
  });

  test('is JSON with a version, and is always the same', () => {
    const plan = planInit(untouched, desired);
    expect(plan.version).toBe(1);
    expect(JSON.parse(JSON.stringify(plan))).toEqual(plan);
    expect(planInit(untouched, desired)).toEqual(plan);
  });
});

about('the plan for a formed cluster', () => {
  test('is empty', () => {
    expect(steps({})).toEqual([]);
  });

  test('is empty on every manager, for any order of the facts', () => {
    const peers = [h1, h3].map(three.peer);
    const reversed = new Map([...formed.status].toReversed());
    expect(steps({ self: h2, peers, status: reversed }, { self: h2 })).toEqual([]);
  });

  test('keeps the id that the volume has', () => {
    const { steps: all } = planInit({ ...formed, services: [] }, desired);
    expect(JSON.stringify(all)).toContain('"krill-supervisor","c1"');
    expect(JSON.stringify(all)).not.toContain('c2');
  });
});

const given = { certificate: 'pem', key: new Secret('key'), names: ['krill.lab'] };

about('other wishes for a formed cluster', () => {
  test.each<readonly [string, Partial<Desired>, readonly string[]]>([
    ['more rsync clients', withSettings({ rsync: { maxConnections: 9 } }), ['settings.publish']],
    [
      'another name',
      withSettings({ domains: { ...three.settings.domains, rrdp: 'other.lab' } }),
      ['certificate.issue', 'settings.publish', 'service.apply', 'krill.await'],
    ],
    [
      "the operator's own certificate",
      { ...withSettings({ tls: ownFiles }), certificate: { ...given, certificate: 'new' } },
      ['certificate.copy', 'settings.publish'],
    ],
    ["the operator's token", { adminToken: new Secret('another') }, ['krill.token', 'krill.await']],
    ['the token that it has', { adminToken: new Secret('token') }, []],
    ['to be stopped', withSettings({ stopped: true }), ['settings.publish', 'service.remove']],
    [
      "to be stopped, with the operator's token",
      { ...withSettings({ stopped: true }), adminToken: new Secret('another') },
      ['settings.publish', 'service.remove', 'krill.token'],
    ],
    [
      'another serving stack',
      { serving: { ...desired.serving, files: [] } },
      ['serving.roll 1', 'serving.roll 2', 'serving.roll 3'],
    ],
    [
      'another release of Krill',
      { release: { ...three.release, images: { ...three.release.images, krill: 'krill:2' } } },
      ['service.apply', 'krill.await'],
    ],
  ])('%s', (_what, wanted, expected) => {
    expect(steps({}, wanted)).toEqual(expected);
  });
});

about('a certificate of the operator', () => {
  const own = withSettings({ tls: ownFiles });
  const settings = { ...three.settings, tls: ownFiles };
  const current = withContents({ settings });

  test('is not copied twice, and stays when no files are given', () => {
    expect(steps(current, { ...own, certificate: given })).toEqual([]);
    expect(steps(current, own)).toEqual([]);
  });

  test("is replaced by a certificate from the cluster's TLS CA", () => {
    expect(steps(current)).toEqual(['certificate.issue', 'settings.publish']);
  });
});

test('a node without content is awaited after the others, which have to admit it first', () => {
  const status = new Map(three.formed.status).set(h1, {
    ...three.statusOf(h1),
    serial: null,
    serving: { hash: three.hash, healthy: false, ready: false },
  });
  const wanted = except(except(contents.wanted, h2, 'x'), h3, 'x');
  expect(steps({ status, ...withContents({ wanted }) })).toEqual([
    'serving.roll 2',
    'serving.roll 3',
    'serving.await 1',
  ]);
});

about('a slave that is dead', () => {
  test('delays no step: it serves by itself when it is back', () => {
    expect(steps(three.thirdIsDead)).toEqual([]);
  });

  test('does not delay the other nodes', () => {
    const dead = { ...three.thirdIsDead, ...certificate({ names: [] }) };
    expect(steps(dead)).toEqual(['certificate.issue']);
  });

  test('gets its new settings on the volume, without a wait', () => {
    const wanted = except(contents.wanted, h3, 'x');
    expect(steps({ ...three.thirdIsDead, ...withContents({ wanted }) })).toEqual([
      'serving.leaveWord',
    ]);
  });

  test('does not have to be reached by a new node', () => {
    const h4 = parseIp('10.55.0.4');
    const facts = new Map([...(three.thirdIsDead.facts ?? []), [h4, three.factsOf(h4)]]);
    const wanted = { ...three.desired, nodes: [...three.nodes, h4] };
    const { steps: planned } = planInit({ ...three.formed, ...three.thirdIsDead, facts }, wanted);
    expect(planned.filter(({ kind }) => kind === 'peers.await')).toEqual([
      { kind: 'peers.await', node: h4, nodes: [h1, h2, h4] },
    ]);
  });

  test('is waited for if the volume does not exist yet', () => {
    const peers = [three.peer(h2), { ...three.peer(h3), connected: false }];
    const planned = steps({ ...three.thirdIsDead, peers, volume: null });
    expect(planned.slice(0, 3)).toEqual(['pool.probe 3', 'peers.await 3', 'volume.create']);
  });
});

about('a certificate of a public authority', () => {
  const tls = { mode: 'acme', email: 'a@a.example', directory: 'https://a.example/d' } as const;
  const settings = { ...three.settings, tls };
  const acme = { settings };
  const acmeFiles = { authority: null, eabKey: null };
  const account = { ...acme, acmeFiles };
  const current = { contents: { ...contents, settings, acmeFiles } };

  test("is ordered later, and clients get the cluster's own meanwhile", () => {
    expect(steps(formed, account)).toEqual(['acme.prepare', 'settings.publish']);
    expect(steps({ contents: { ...contents, certificate: null } }, account)).toEqual([
      'certificate.issue',
      'acme.prepare',
      'settings.publish',
    ]);
  });

  test('is kept even if it expires soon or is a wildcard', () => {
    expect(steps(current, account)).toEqual([]);
    const near = { ...contents.certificate, names: ['*.lab'], notAfterMs: three.nowMs + 1 };
    const change = { certificate: near as typeof contents.certificate };
    expect(steps({ contents: { ...current.contents, ...change } }, acme)).toEqual([]);
  });

  test('gets another account file if the files of the configuration differ', () => {
    const other = { ...acme, acmeFiles: { authority: 'pem', eabKey: null } };
    expect(steps(current, other)).toEqual(['acme.prepare']);
  });

  test("is replaced by one from the cluster's TLS CA", () => {
    expect(steps(current)).toEqual(['certificate.issue', 'settings.publish']);
  });
});
