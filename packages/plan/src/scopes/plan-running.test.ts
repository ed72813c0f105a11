import { describe, expect, test } from '@jest/globals';
import { type ClusterSettings, servingSpec, withRestarted } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import * as three from '../testing/observations.ts';
import { servicesOnly } from './command-scope.ts';

const { contents, desired, except, factsOf, formed, h1, h2, release, settings, withContents } =
  three;
const { thirdIsDead } = three;
const render = (template: string) => `rendered ${template}`;
const all = { krill: true };

const wanting = (wanted: ClusterSettings) => {
  const serving = servingSpec(wanted, release, render);
  return { ...desired, settings: wanted, serving };
};

function steps(wanted: ClusterSettings, seen: Partial<Observed> = {}, touched = all) {
  const plan = servicesOnly(touched).plan({ ...formed, ...seen }, wanting(wanted));
  return plan.steps.map((step) => ('node' in step ? `${step.kind} ${step.node}` : step.kind));
}

const findings = (wanted: ClusterSettings, seen: Partial<Observed>, touched = all) =>
  servicesOnly(touched)
    .check({ ...formed, ...seen }, wanting(wanted))
    .map(({ message }) => message);

const rolled = ['serving.roll 10.55.0.1', 'serving.roll 10.55.0.2', 'serving.roll 10.55.0.3'];
const butSecond = rolled.filter((_, at) => at !== 1);
const { copies: _, ...unmounted } = three.statusOf(h2);
const stopped: ClusterSettings = { ...settings, stopped: true };
const facts = (ip: typeof h1, change: object): Partial<Observed> => ({
  facts: except(formed.facts, ip, factsOf(ip, change)),
});

/** The initialisation of a test bed died, and its supervisor reports it. */
const dead: Partial<Observed> = {
  ...withContents({ krill: { ...contents.krill, state: 'initialising' } }),
  status: except(
    formed.status,
    h2,
    three.statusOf(h2, {
      krillRefusal: { because: 'of this', todo: 'that', startOver: true, atMs: 0 },
    }),
  ),
};

describe('the plan of start, stop and restart', () => {
  test('is empty if all wanted services run', () => {
    expect(steps(settings)).toEqual([]);
  });

  test('stop stores the setting, removes Krill and stops the services of every node', () => {
    expect(steps(stopped)).toEqual(['settings.publish', 'service.remove', ...rolled]);
  });

  test.each<readonly [string, Partial<Observed>, readonly string[]]>([
    ['that is down', thirdIsDead, rolled.slice(0, 2)],
    ['without Docker', facts(h2, { docker: null }), butSecond],
    ['without the volume', { status: except(formed.status, h2, unmounted) }, butSecond],
  ])('stop records the change for a node %s, and does not wait for it', (_what, seen, rest) => {
    const expected = ['settings.publish', 'service.remove', 'serving.leaveWord', ...rest];
    expect(steps(stopped, seen)).toEqual(expected);
  });

  test('records the change once', () => {
    expect(steps(settings, thirdIsDead)).toEqual([]);
  });

  test('waits at the end for a node that answers but has not applied the change', () => {
    const serving = { hash: 'old', healthy: true, ready: true };
    const status = new Map([
      [h1, three.statusOf(h1)],
      [h2, { ...unmounted, serving }],
      [three.h3, three.statusOf(three.h3, { serving })],
    ]);
    expect(steps(settings, { status })).toEqual([
      'serving.await 10.55.0.3',
      'serving.await 10.55.0.2',
    ]);
  });

  test('starts the agent of this server, which applies the settings', () => {
    expect(steps(settings, { agentEnabled: false })).toEqual(['agent.enable 10.55.0.1']);
  });

  test('start brings up Krill before NGINX and rsyncd', () => {
    const seen = { ...withContents({ settings: stopped }), services: [] };
    const [publish, apply, wait] = steps(settings, seen);
    expect([publish, apply, wait]).toEqual(['settings.publish', 'service.apply', 'krill.await']);
  });

  test.each([
    ['krill', ['settings.publish', 'service.apply', 'krill.await']],
    ['nginx', ['settings.publish', ...rolled]],
  ] as const)('restart %s touches no other service', (part, expected) => {
    const touched = { krill: part === 'krill' };
    expect(steps(withRestarted(settings, [part]), {}, touched)).toEqual(expected);
  });

  test('never starts Krill over', () => {
    const restarted = withRestarted(settings, ['nginx']);
    expect(steps(restarted, dead, { krill: false })).toEqual(['settings.publish', ...rolled]);
    expect(steps(settings, { ...dead, services: [] })).toEqual(['service.apply', 'krill.await']);
  });

  test.each([
    ['the volume cannot be read here', { contents: null }],
    ['the volume has no record of its cluster', withContents({ cluster: null })],
  ])('is an error if %s', (message, seen) => {
    expect(() => steps(stopped, seen)).toThrow(message);
  });
});

describe('start, stop and restart are blocked by', () => {
  const died = "Krill's initialisation was interrupted and cannot be resumed";
  const other = { release: '0.9.0-x' };

  test.each<readonly [string, ClusterSettings, Partial<Observed>, readonly string[]]>([
    ['no other node that is unwell', stopped, facts(h2, { docker: null, gluster: null }), []],
    ['no full disk', settings, facts(h2, { disk: { freeBytes: 1, totalBytes: 2 } }), []],
    ['no clock', settings, { skewMs: new Map([[h2, 3000]]) }, []],
    ['no glusterd', settings, facts(h1, { gluster: null }), []],
    ['no other release, to stop', stopped, facts(h2, other), []],
    [
      'another release, to start',
      settings,
      facts(h2, other),
      [`10.55.0.2 has release 0.9.0-x, and this server has ${release.release}`],
    ],
    [
      'the Docker of this server',
      stopped,
      facts(h1, { docker: null }),
      ['Docker does not answer on 10.55.0.1'],
    ],
    [
      'a Swarm that this server is not in',
      stopped,
      { swarm: { ...formed.swarm, state: 'error' } },
      ['this server, 10.55.0.1, is not in its Docker Swarm'],
    ],
    [
      'that this server is a worker',
      stopped,
      { swarm: { ...formed.swarm, manager: false } },
      ['this server, 10.55.0.1, is a worker of its Docker Swarm'],
    ],
    ['a Krill whose initialisation died', settings, dead, [died]],
    ['none, to stop', stopped, dead, []],
    ['none that has not been tried yet', settings, { ...dead, services: [] }, []],
  ])('%s', (_what, wanted, seen, expected) => {
    expect(findings(wanted, seen)).toEqual(expected);
  });

  test('an interrupted initialisation only if they affect Krill', () => {
    expect(findings(settings, dead, { krill: false })).toEqual([]);
  });
});
