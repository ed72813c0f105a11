import { describe, expect, test } from '@jest/globals';
import { inNoSwarm } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import { steps } from '../testing/init-steps.ts';
import * as three from '../testing/observations.ts';
import { preflight } from './preflight.ts';

const { desired, except, formed, h1, h2, h3 } = three;

const lost = { swarm: inNoSwarm, swarmNodes: [], services: [] };
const blind = { mounted: false, contents: null };
const worker = (ip: typeof h1) => three.statusOf(ip, { swarm: 'worker' });

const output = (change: Partial<Observed>) =>
  preflight({ ...formed, ...lost, ...change }, desired).map(
    ({ message, hint }) => `${message}: ${hint}`,
  );

describe('a manager that lost its place in the Swarm', () => {
  const outside = 'this server, 10.55.0.1, is not in the Docker Swarm of its cluster any more: ';
  const silent = except(except(formed.facts, h2, null), h3, null);

  test.each<readonly [string, Partial<Observed>, string]>([
    ['the others have it', {}, 'its agent asks'],
    ['the others are silent', { facts: silent, status: new Map() }, 'its agent asks'],
    [
      'it was the only manager',
      { status: new Map([h2, h3].map((ip) => [ip, worker(ip)])) },
      'no manager is left there: run "docker swarm leave --force" on 10.55.0.2, 10.55.0.3',
    ],
  ])('gets only this error, and no error about healthy servers: %s', (_what, seen, hint) => {
    expect(output(seen)).toEqual([expect.stringContaining(outside + hint)]);
  });

  test('waits while Docker still looks for the other managers', () => {
    const pending = { ...inNoSwarm, state: 'pending' } as const;
    expect(output({ swarm: pending })).toEqual([
      expect.stringContaining('has not found its Swarm yet'),
    ]);
  });

  test('creates no new Swarm before it has read the volume', () => {
    expect(output(blind)).toEqual([]);
    expect(steps({ ...lost, ...blind })).toEqual(['volume.mount']);
  });

  test('creates a new Swarm if no node is in one', () => {
    const facts = new Map(
      [...formed.facts].map(([ip, found]) => [ip, { ...found, swarm: inNoSwarm }]),
    );
    expect(output({ facts })).toEqual([]);
    expect(steps({ ...lost, facts })).toContain('swarm.init');
  });
});
