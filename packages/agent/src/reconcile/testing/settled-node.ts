import {
  cluster,
  h1,
  h2,
  serving,
  settledView,
  volumeRecords,
} from '@krillmanager/tasks/testing/settled-view';
import type { View } from '../view.ts';

/** The view of a healthy slave with nothing to do. Each test case overrides a part of it. */
export const settled: View = {
  ...settledView,
  nowMs: 200_000,
  release: serving.release,
  hostsFileIps: [h1, h2],
  joinSeal: null,
  standing: { is: 'unchanged' },
  krillBlockedBy: null,
  family: 'ipv4',
  storageTls: null,
  pool: null,
  volume: {
    ...volumeRecords,
    readAtMs: 199_000,
    cluster,
    join: null,
    joinRequestedAtMs: null,
    wanted: serving,
    evicted: false,
    trust: null,
    offeredRenewal: null,
  },
  missingImages: [],
  volumeProblem: null,
  files: { changes: [], missing: [], hash: 'f1' },
  lag: null,
  attempts: { failed: [], startedAgoMs: {}, restartedAgoMs: {}, catchUpAgoMs: {} },
};

export const fresh = { cluster: null, settings: null, serving: null, loaded: null, left: null };
export const unmounted = { mounted: false, answering: false, sinceMs: 0 };
export const peer = (host: string) => ({
  uuid: host,
  hosts: [host],
  state: 'member' as const,
  connected: true,
});
export const pool = { peers: [peer('10.55.0.1')], volumeExists: true, volumeStarted: true };
export const slave: Partial<View> = { localState: fresh, containers: [] };
export const alone: Partial<View> = {
  mount: unmounted,
  volume: null,
  hostsFileIps: [],
  pool: { ...pool, peers: [], volumeExists: false },
};
export const volume = (change: object) => ({ ...settled.volume, ...change }) as View['volume'];

export const failed = (...what: readonly string[]) => ({
  ...settled.attempts,
  failed: what.map((each) => ({ what: each, error: 'port is taken' })),
});

export const outOfSwarm = { ...settled.swarm, state: 'inactive', nodeId: null } as View['swarm'];

/** The situation, its difference from {@link settled}, and the next action. */
export type Row = readonly [string, Partial<View>, object];
