import {
  hourMs,
  type Ip,
  type NodeStatus,
  otherFault,
  parseIp,
  servingNames,
} from '@krillmanager/core';
import { type History, type HistoryEvent, slotMs } from '../../../status/history.ts';

/** All that follows is invented. */
export const nowMs = Date.parse('2026-12-23T07:31:12Z');
export const ips: readonly Ip[] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
export const [first, second, third] = ips as readonly [Ip, Ip, Ip];

const part = (name: string) => ({ name, id: name, running: true, healthy: true });
const cluster = { id: '8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11', epoch: 1 };

export const statusOf = (ip: Ip, change: Partial<NodeStatus> = {}): NodeStatus => ({
  ip,
  hostname: `rpki-${ips.indexOf(ip) + 1}`,
  cluster,
  nodes: ips,
  release: '1.0.0-0123456789ab',
  mode: 'own',
  domains: { krill: 'rpki.example.net', rrdp: 'rpki.example.net', rsync: 'rpki.example.net' },
  storage: 'ok',
  brick: { complete: true, aheadOf: [] },
  swarm: 'manager',
  session: 's',
  serial: 1742,
  rsync: { session: 's', serial: 1742 },
  servingSinceMs: 0,
  serving: { hash: 'h', healthy: true, ready: true },
  parts: [
    ...servingNames(true).map(part),
    ...(ip === second ? [{ ...part('krill'), startedAt: '2026-12-21T14:03:40Z' }] : []),
  ],
  ...(ip === second && { ca: { handle: 'main', lacks: null } }),
  ...(ip !== third && { lastBackup: '2026-12-23T03:00:00Z' }),
  certificate: {
    names: ['rpki.example.net'],
    issuer: "Let's Encrypt",
    notAfter: '2027-02-19T10:00:00Z',
    renewAt: '2027-01-20T10:00:00Z',
  },
  problems: [],
  faults: (change.problems ?? []).map(otherFault),
  doing: 'nothing to do',
  ...change,
});

export const event = (
  node: Ip,
  kind: HistoryEvent['kind'],
  [fromHours, toHours]: readonly [fromHours: number, toHours: number | null],
  text = '',
): HistoryEvent => ({
  node,
  kind,
  text,
  fromMs: nowMs - fromHours * hourMs,
  toMs: toHours === null ? null : nowMs - toHours * hourMs,
});

/** A day in which Krill published in bursts. */
export function historyOf(events: readonly HistoryEvent[], untilHours = 0): History {
  const last = Math.floor(nowMs / slotMs);
  const serials = Array.from({ length: 144 - untilHours * 6 }, (_, at) => {
    const busy = Math.sin(at / 9) > 0 ? 4 : 0.5;
    return [last - 143 + at, Math.min(Math.round(1400 + at * 2 + busy * (at % 18)), 1742)] as const;
  });
  const rising = serials.map(
    ([slot], at) =>
      [slot, Math.max(...serials.slice(0, at + 1).map(([, serial]) => serial))] as const,
  );
  return {
    cluster: cluster.id,
    sinceMs: nowMs - 100 * hourMs,
    serials: rising,
    events,
    values: {},
  };
}

export const usualHistories = (): ReadonlyMap<Ip, History> =>
  new Map([
    [first, historyOf([event(first, 'certificate', [30, 30], '2027-02-19T10:00:00Z')])],
    [
      second,
      historyOf([
        event(second, 'krill', [41.46, null], '2026-12-21T14:03:40Z'),
        event(first, 'away', [41.47, 41.4]),
      ]),
    ],
    [
      third,
      historyOf([event(third, 'healing', [41.4, 41.3]), event(first, 'away', [41.47, 41.4])]),
    ],
  ]);
