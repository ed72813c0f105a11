import { describe, expect, test } from '@jest/globals';
import type { ContainerSpec } from '@krillmanager/core';
import { container, krillsync, nginx, running } from '@krillmanager/tasks/testing/settled-view';
import { failed, pool, type Row, settled } from '../testing/settled-node.ts';
import { nextAction } from './next-action.ts';

const ill = (spec: ContainerSpec) => ({
  ...running(spec),
  health: 'unhealthy' as const,
  illness: 'no answer',
});
const healed = (name: string) => ({
  do: 'restart',
  name,
  because: 'it is unhealthy: no answer',
});
const restarted = (name: string, agoMs: number) => ({
  ...settled.attempts,
  restartedAgoMs: { [name]: agoMs },
});

const rows: readonly Row[] = [
  [
    'a container missing',
    { containers: [running(krillsync)] },
    { do: 'startContainer', container: nginx },
  ],
  [
    'a container that could not be started, and another missing',
    { containers: [], attempts: failed('starting krillsync') },
    { do: 'startContainer', container: nginx },
  ],
  [
    'no container could be started: nothing else to do',
    { containers: [], attempts: failed('starting krillsync', 'starting nginx') },
    { do: 'rest' },
  ],
  [
    'a container stopped',
    { containers: [running(krillsync), { ...running(nginx), running: false }] },
    { do: 'startContainer', container: nginx },
  ],
  [
    'a container drifted',
    { containers: [running(krillsync), { ...running(nginx), specHash: 'x' }] },
    { do: 'startContainer', container: nginx },
  ],
  [
    'mounted after krillsync',
    { mount: { mounted: true, answering: true, sinceMs: 3000 } },
    {
      do: 'restart',
      name: 'krillsync',
      because: 'the volume was mounted after its start',
      isRemount: true,
    },
  ],
  [
    'mounted after krillsync, which we started a minute ago',
    {
      mount: { mounted: true, answering: true, sinceMs: 3000 },
      attempts: { ...settled.attempts, startedAgoMs: { krillsync: 60_000 } },
    },
    {
      do: 'restart',
      name: 'krillsync',
      because: 'the volume was mounted after its start',
      isRemount: true,
    },
  ],
  [
    'mounted after krillsync, which was just started: a clock may be wrong',
    {
      mount: { mounted: true, answering: true, sinceMs: 3000 },
      attempts: { ...settled.attempts, startedAgoMs: { krillsync: 59_999 } },
    },
    { do: 'rest' },
  ],
  [
    'a container has been unhealthy for long',
    { containers: [running(krillsync), ill(nginx)] },
    healed('nginx'),
  ],
  [
    'an unhealthy container was started two minutes ago',
    { containers: [running(krillsync), { ...ill(nginx), startedAtMs: 80_000 }] },
    { do: 'rest' },
  ],
  [
    'an unhealthy container was started before the clock was set back',
    { containers: [running(krillsync), { ...ill(nginx), startedAtMs: 900_000 }] },
    healed('nginx'),
  ],
  [
    'a container is still unhealthy after a restart',
    { containers: [running(krillsync), ill(nginx)], attempts: restarted('nginx', 599_999) },
    { do: 'rest' },
  ],
  [
    'a container is still unhealthy ten minutes after a restart',
    { containers: [running(krillsync), ill(nginx)], attempts: restarted('nginx', 600_000) },
    healed('nginx'),
  ],
  [
    'a container could not be stopped, and another is missing',
    { containers: [ill(krillsync)], attempts: restarted('krillsync', 1000) },
    { do: 'startContainer', container: nginx },
  ],
  ['krillsync ill', { containers: [ill(krillsync), running(nginx)] }, healed('krillsync')],
  [
    'krillsync is unhealthy, and the volume does not answer',
    {
      containers: [ill(krillsync), running(nginx)],
      mount: { mounted: true, answering: false, sinceMs: 1000 },
      volume: null,
      pool,
    },
    { do: 'mount' },
  ],
  [
    'configuration not loaded',
    { files: { changes: [], missing: [], hash: 'f2' } },
    { do: 'reload', hash: 'f2' },
  ],
  [
    'a container too many',
    { containers: [running(krillsync), running(nginx), running(container('rsyncd'))] },
    { do: 'removeContainer', name: 'rsyncd' },
  ],
  [
    'a retired container is finishing its requests',
    { containers: [running(krillsync), running(nginx), running(container('nginx.old'))] },
    { do: 'rest' },
  ],
  [
    'a retired container has exited',
    {
      containers: [
        running(krillsync),
        running(nginx),
        { ...running(container('nginx.old')), running: false },
      ],
    },
    { do: 'removeContainer', name: 'nginx.old' },
  ],
  [
    'an orphaned successor, and its predecessor is wanted again',
    { containers: [running(krillsync), running(nginx), running(container('nginx.next'))] },
    { do: 'removeContainer', name: 'nginx.next' },
  ],
  [
    'an orphaned successor of a service that is no longer wanted',
    { containers: [running(krillsync), running(nginx), running(container('rsyncd.next'))] },
    { do: 'removeContainer', name: 'rsyncd.next' },
  ],
  [
    'an orphaned successor that is still wanted',
    {
      containers: [
        running(krillsync),
        { ...running(nginx), specHash: 'x' },
        running(container('nginx.next')),
      ],
      attempts: failed('starting nginx'),
    },
    { do: 'rest' },
  ],
  [
    'the container of a running command',
    { containers: [running(krillsync), running(nginx), running(container('krillc-7'))] },
    { do: 'rest' },
  ],
  [
    'files missing: no start',
    { containers: [], files: { changes: [], missing: ['tls/server.pem'], hash: '' } },
    { do: 'rest' },
  ],
];

describe('the next action of a node', () => {
  test.each(rows)('%s', (_what, change, action) => {
    expect(nextAction({ ...settled, ...change })).toEqual(action);
  });
});
