import { expect, test } from '@jest/globals';
import { type Brick, parseIp } from '@krillmanager/core';
import type { Step } from '@krillmanager/plan';
import { contextHere } from '../testing/this-machine.ts';
import { requireConsent } from './change-cluster.ts';

const node = parseIp('10.55.0.2');
const brick: Brick = { host: 'a', path: '/b' };
const dropped = { kind: 'volume.removeBrick', volume: 'v', brick, replica: 2 } as const;
const evicted: Step = { kind: 'node.evict', node, destructive: true };
const from = { data: '/data', trustAnchor: '/ta', madeAtMs: 0 };

const ask = (...steps: readonly Step[]) => requireConsent(contextHere({ input: false }), steps);

test('the copy of a removed node needs no confirmation of its own', async () => {
  await expect(ask(dropped)).resolves.toBeUndefined();
});

test.each<readonly [string, readonly Step[], string]>([
  ['a node', [dropped, evicted], 'Removing 10.55.0.2 from the cluster needs a confirmation'],
  [
    'a brick whose node stays',
    [{ ...dropped, destructive: true }],
    'Removing bricks needs a confirmation:\n  reduce volume v to 2 replicas: remove the brick a:/b',
  ],
  [
    'a brick whose disk may only not be mounted',
    [{ kind: 'volume.resetBrick', volume: 'v', brick, destructive: true }],
    'Filling empty bricks needs a confirmation:\n  rebuild the empty brick a:/b of volume v',
  ],
  [
    "Krill's data, whose step shares its answer with a later one",
    [
      { kind: 'data.replace', id: 'a', from, destructive: true },
      { kind: 'parents.rejoin', id: 'a', cas: ['ca'], destructive: true },
    ],
    "Replacing Krill's data needs a confirmation",
  ],
  [
    'more than one thing',
    [{ ...dropped, destructive: true }, evicted, { kind: 'krill.startOver', destructive: true }],
    "Removing bricks; Removing 10.55.0.2 from the cluster; Starting Krill's initialisation over",
  ],
])('%s is not removed without a confirmation', async (_what, steps, message) => {
  await expect(ask(...steps)).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining(message),
  });
});
