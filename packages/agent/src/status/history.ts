import {
  faultsOf,
  field,
  foldFaults,
  hasPart,
  type Ip,
  type NodeStatus,
  recordOf,
  refusalFault,
} from '@krillmanager/core';
import type { SeenByHeartbeats } from '@krillmanager/tasks';

/** All times are in milliseconds since the epoch. */
export interface HistoryEvent {
  readonly node: Ip;
  readonly kind: 'problem' | 'away' | 'stopped' | 'healing' | 'krill' | 'certificate' | 'release';
  readonly text: string;
  /** The problem is a held update. That is no `kind`, because 1.1.0 could not show another one. */
  readonly isHold?: true;
  /** Of a problem. Absent before 1.3.0. */
  readonly code?: string;
  readonly fromMs: number;
  /** Null while it lasts. */
  readonly toMs: number | null;
}

/** What this node saw of itself, and which other nodes did not answer it or were behind. */
export interface History {
  readonly cluster: string;
  readonly sinceMs: number;
  /** When it was first seen with content. Absent until then, and before 1.3.0. */
  readonly servingSinceMs?: number;
  /** The last serial in each `slotMs` of a day, the newest last. */
  readonly serials: readonly (readonly [slot: number, serial: number])[];
  readonly events: readonly HistoryEvent[];
  /** The last known values whose change is an event. */
  readonly values: Values;
  /** The last known names of the other nodes, for the time when they are silent. Absent in 1.1.0. */
  readonly hostnames?: Hostnames;
}

export type Hostnames = Readonly<Partial<Record<Ip, string>>>;

type Values = Readonly<Partial<Record<'certificate' | 'release', string>>>;

export const slotMs = 600_000;
export const daySlots = 144;
/** They cover weeks of a quiet cluster, and take some 10 kB. */
const eventsMaxCount = 50;
const textMaxLength = 300;
/** A problem that comes and goes is one event. */
const recurrenceWindowMs = 90_000;
const awayAfterMs = 10_000;

export const historySchema = recordOf<History>(() => ({
  cluster: field.text,
  sinceMs: field.number,
  serials: field.number.array().array(),
  events: field.list({ text: field.text, fromMs: field.number }),
  values: field.object(),
  hostnames: field.map(field.text).optional(),
}));

interface Look {
  readonly status: NodeStatus;
  readonly heartbeats: SeenByHeartbeats;
  /** Of the nodes that answer now. */
  readonly hostnames?: Hostnames;
  readonly nowMs: number;
}

/** The history with this look at the node. Null if the node is in no cluster. */
export function record(before: History | null, look: Look): History | null {
  const { status, nowMs } = look;
  const { ip, cluster, serial, release, certificate } = status;
  if (ip === null || cluster === null) return null;
  const known = before?.cluster === cluster.id ? before : startOf(cluster.id, nowMs);
  const values = {
    ...known.values,
    release,
    ...(certificate && { certificate: certificate.notAfter }),
  };
  const changes = changesOf(known.values, values).map(
    (change): HistoryEvent => ({ ...change, node: ip, fromMs: nowMs, toMs: nowMs }),
  );
  const events = [...follow(known.events, statesOf(ip, look, known.events), nowMs), ...changes];
  const hostnames = Object.entries({ ...known.hostnames, ...look.hostnames });
  return {
    ...(serial !== null && { servingSinceMs: known.serials.length > 0 ? known.sinceMs : nowMs }),
    ...known,
    serials: withSerial(known.serials, serial, nowMs),
    // Those that last, or have ended most recently.
    events: events.toSorted((a, b) => endOf(a) - endOf(b)).slice(-eventsMaxCount),
    values,
    hostnames: Object.fromEntries(hostnames.filter(([node]) => status.nodes.includes(node as Ip))),
  };
}

const startOf = (cluster: string, sinceMs: number): History => ({
  cluster,
  sinceMs,
  serials: [],
  events: [],
  values: {},
});

const endOf = ({ toMs }: HistoryEvent): number => toMs ?? Number.MAX_SAFE_INTEGER;

const changesOf = (before: Values, now: Values) =>
  (['certificate', 'release'] as const).flatMap((kind) => {
    const text = now[kind];
    const isNew = before[kind] !== undefined && text !== undefined && text !== before[kind];
    return isNew ? [{ kind, text }] : [];
  });

type State = Omit<HistoryEvent, 'toMs'>;

function statesOf(
  ip: Ip,
  { status, heartbeats, nowMs }: Look,
  known: History['events'],
): readonly State[] {
  const { krillRefusal, parts } = status;
  const state = (kind: State['kind'], text = '', fromMs = nowMs): State => ({
    node: ip,
    kind,
    fromMs,
    text: text.slice(0, textMaxLength),
  });
  // While Krill moves, the next one waits for the locks of the last one.
  const expected = krillRefusal?.waits === true ? refusalFault(krillRefusal).what : null;
  const krill = hasPart(status, 'krill') && parts.find(({ name }) => name === 'krill');
  const startOfKrill = (at = '') => state('krill', at, Date.parse(at) || nowMs);
  const open = known.filter(({ toMs }) => toMs === null);
  const faults = faultsOf(status).filter(({ what }) => what !== expected);
  // A consequence that was seen before its cause has not ended.
  const shown = [...foldFaults(faults.map((each) => ({ ...each, node: ip }))), ...open];
  const stillBehind = open.filter(
    ({ kind, node }) => kind === 'healing' && mayBeBehind(node, status),
  );
  const behind = new Set([...bricksBehind(ip, status), ...stillBehind.map(({ node }) => node)]);
  return [
    ...faults
      .filter(({ code }) => shown.some((each) => each.code === code))
      .map(
        ({ code, what }): State => ({
          ...state('problem', what),
          code,
          ...(code === 'update-held' && { isHold: true }),
        }),
      ),
    ...(status.stopped === true ? [state('stopped')] : []),
    ...[...behind].map((node) => ({ ...state('healing'), node })),
    ...(krill ? [startOfKrill(krill.startedAt)] : []),
    ...awayFrom(heartbeats, known).map(([node, awayMs]) => ({
      ...state('away', '', nowMs - awayMs),
      node,
    })),
  ];
}

/** `storage` is `healing` on all nodes with a brick. Only the other bricks know that one is behind. */
function bricksBehind(self: Ip, { storage, brick }: NodeStatus): readonly Ip[] {
  if (storage !== 'healing') return [];
  return brick?.complete ? (brick.aheadOf ?? []) : [self];
}

/** While a node is degraded, the reports about its brick come and go. */
const mayBeBehind = (node: Ip, status: NodeStatus): boolean =>
  status.storage === 'down' ||
  status.brick?.aheadOf === null ||
  faultsOf(status).some(({ about }) => about?.includes(node));

/** A node that is cut off from most others does not blame them. */
function awayFrom({ majority, nodes }: SeenByHeartbeats, known: History['events']) {
  const others = Object.entries(nodes);
  if (!majority && others.length > 1) return [];
  const wasAway = (ip: string) =>
    known.some(({ kind, node, toMs }) => kind === 'away' && node === ip && toMs === null);
  return others.flatMap(([ip, seen]) => {
    // After its own start, this agent knows only what it wrote down.
    if (seen === null) return wasAway(ip) ? [[ip as Ip, 0] as const] : [];
    return seen.seenMs > awayAfterMs ? [[ip as Ip, seen.seenMs] as const] : [];
  });
}

/** Goes on with the events that last, ends the others, and begins new ones. */
function follow(events: History['events'], states: readonly State[], nowMs: number) {
  const begun = new Set(states);
  const followed = events.map((event): HistoryEvent => {
    const state = states.find((each) => begun.has(each) && isSame(event, each, nowMs));
    if (state === undefined) return event.toMs === null ? { ...event, toMs: nowMs } : event;
    begun.delete(state);
    return { ...event, text: state.text, toMs: null };
  });
  return [...followed, ...[...begun].map((state) => ({ ...state, toMs: null }))];
}

function isSame(event: HistoryEvent, state: State, nowMs: number): boolean {
  if (event.node !== state.node || event.kind !== state.kind) return false;
  // Each start of Krill is an event of its own.
  if (event.kind === 'krill') return event.toMs === null && event.text === state.text;
  const recurs = event.kind === 'problem' && nowMs - (event.toMs ?? nowMs) < recurrenceWindowMs;
  // The words of a hold change with its review.
  const isAlike =
    (event.isHold === true && state.isHold === true) ||
    withoutNumbers(event.text) === withoutNumbers(state.text);
  return (event.toMs === null || recurs) && isAlike;
}

/** "… for 20 s" and "… for 40 s" are the same problem. */
export const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '#');

function withSerial(serials: History['serials'], serial: number | null, nowMs: number) {
  const slot = Math.floor(nowMs / slotMs);
  const kept = serials.filter(([at]) => at > slot - daySlots && at < slot);
  return serial === null ? kept : [...kept, [slot, serial] as const];
}
