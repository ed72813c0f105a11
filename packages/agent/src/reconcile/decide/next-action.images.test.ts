import { expect, test } from '@jest/globals';
import { h1, h2, krillsync, nginx, running } from '@krillmanager/tasks/testing/settled-view';
import {
  failed,
  outOfSwarm,
  pool,
  type Row,
  settled,
  slave,
  unmounted,
  volume,
} from '../testing/settled-node.ts';
import type { View } from '../view.ts';
import { nextAction } from './next-action.ts';

const unloadable: Partial<View> = {
  missingImages: ['krillsync'],
  attempts: failed('loading 1 images'),
};

const rows: readonly Row[] = [
  ['images missing', { missingImages: ['a'] }, { do: 'loadImages', missing: ['a'] }],
  [
    'images that cannot be loaded, and the volume not mounted',
    { ...slave, ...unloadable, mount: unmounted, volume: null, pool },
    { do: 'mount' },
  ],
  [
    'an image cannot be loaded, and another container is missing',
    { ...unloadable, containers: [] },
    { do: 'startContainer', container: nginx },
  ],
  [
    'an image cannot be loaded, but its container exists',
    { ...unloadable, containers: [{ ...running(krillsync), running: false }, running(nginx)] },
    { do: 'startContainer', container: krillsync },
  ],
  [
    'images cannot be loaded: the node does not join the Swarm',
    {
      ...unloadable,
      swarm: outOfSwarm,
      volume: volume({ join: { managers: [h1], nodes: [h1, h2], token: 't' } }),
    },
    { do: 'rest' },
  ],
];

test.each(rows)('%s', (_, change, action) => {
  expect(nextAction({ ...settled, ...change })).toEqual(action);
});
