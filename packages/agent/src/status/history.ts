/*
 * The timeline of a node. A *state*, such as a fault or "Krill runs here", is what one observation shows. A *period*
 * (`HistoryEvent`) is the time for which a state lasted; it is open while `toMs` is null. The history keeps the periods
 * for the status page, and `krillmanager events` gets their starts and ends.
 * Invariant: `followStates` alone decides that a state starts or ends, so both show the same.
 */
import {
  type FaultCode,
  field,
  foldFaults,
  hasComponent,
  type Ip,
  isFresh,
  minuteMs,
  type NewEvent,
  type NodeStatus,
  type RecordOf,
  recordOf,
  refusalFault,
} from '@krillmanager/core';
import type { SeenByHeartbeats } from '@krillmanager/tasks';
import { endEvent, type State, startEvent, stateFields } from './timeline-states.ts';

export type HistoryEvent = History['events'][number];

/** What this node saw of itself, and which other nodes did not answer it or were behind. */
export type History = RecordOf<typeof historySchema>;
export const historySchema = recordOf(() => ({
  cluster: field.text,
  sinceMs: field.number,
  /** When the node first served content. Absent until then, and before 1.3.0. */
  servingSinceMs: field.number.optional(),
  /** The node is new, and its services have not been healthy yet. */
  isStarting: field.orUnknown(field.flag),
  /** The last serial in each `slotMs` of a day, as [slot, serial], the newest last. */
  serials: field.tuple([field.number, field.number]).array(),
  events: field.list({ ...stateFields(), toMs: field.numberOrNull }),
  /** The last known values whose change is an event. */
  values: field.object({
    certificate: field.orUnknown(field.text),
    release: field.orUnknown(field.text),
  }),
  /** The last known names of the other nodes, for the time when they are silent. Absent in 1.1.0. */
  hostnames: field.orUnknown(field.map(field.text)),
}));

type Hostnames = NonNullable<History['hostnames']>;

type Values = History['values'];

export const slotMs = 600_000;
export const daySlots = 144;
/** This many events cover weeks of a quiet cluster, and take about 10 kB. */
const eventsMaxCount = 50;
const textMaxLength = 300;
/** A problem that comes and goes is one event. */
const recurrenceWindowMs = 90_000;
const awayAfterMs = 10_000;
/** A new node has these faults until its services are up. They are recorded only after `startupTimeoutMs`. */
const startupCodes: readonly string[] = [
  'images-missing',
  'nginx-fails',
  'rsyncd-fails',
  'rsync-behind',
  'service-unhealthy',
] satisfies FaultCode[];
const startupTimeoutMs = 10 * minuteMs;

interface Observation {
  readonly status: NodeStatus;
  readonly heartbeats: SeenByHeartbeats;
  /** Of the nodes that answer now. */
  readonly hostnames?: Hostnames;
  readonly nowMs: number;
  /** Gets what has started or ended since the last observation. */
  readonly addEvent?: (event: NewEvent) => void;
}

/** The history with this observation. Null if the node is in no cluster. */
export function recordObservation(
  formerHistory: History | null,
  observation: Observation,
): History | null {
  const { status, nowMs } = observation;
  const { ip, cluster, serial, release, certificate } = status;
  if (ip === null || cluster === null) return null;
  const history =
    formerHistory?.cluster === cluster.id ? formerHistory : emptyHistory(cluster.id, nowMs);
  const values = {
    ...history.values,
    release,
    ...(certificate && { certificate: certificate.notAfter }),
  };
  const changes = changesOf(history.values, values).map(
    (change): HistoryEvent => ({ ...change, node: ip, fromMs: nowMs, toMs: nowMs }),
  );
  const isStarting =
    history.isStarting === true &&
    !status.serving.healthy &&
    isFresh(nowMs - history.sinceMs, startupTimeoutMs);
  const states = statesOf(ip, observation, history.events).filter(
    ({ code = '' }) => !(isStarting && startupCodes.includes(code)),
  );
  for (const change of changes) observation.addEvent?.({ ...startEvent(change), atMs: nowMs });
  const events = [...followStates(history.events, states, observation), ...changes];
  const hostnames = Object.entries({ ...history.hostnames, ...observation.hostnames });
  return {
    ...(serial !== null && {
      servingSinceMs: history.serials.length > 0 ? history.sinceMs : nowMs,
    }),
    ...history,
    isStarting,
    serials: withSerial(history.serials, serial, nowMs),
    // Keeps the open events, and those that have ended most recently.
    events: events.toSorted((a, b) => endOf(a) - endOf(b)).slice(-eventsMaxCount),
    values,
    hostnames: Object.fromEntries(hostnames.filter(([node]) => status.nodes.includes(node as Ip))),
  };
}

/**
 * Since when a node has served without a gap. A node that lost its content may have published a large removal
 * unchecked. So it has no vote on whether the others release an update that they have held back since before.
 * @param syncHealth krillsync's health.json
 */
export const servingSinceMsOf = (
  { servingSinceMs }: Pick<NodeStatus, 'servingSinceMs'>,
  syncHealth: Readonly<Record<string, unknown>>,
): number => Math.max(servingSinceMs, Date.parse(String(syncHealth['emptyAt'])) || 0);

const emptyHistory = (cluster: string, sinceMs: number): History => ({
  cluster,
  sinceMs,
  isStarting: true,
  serials: [],
  events: [],
  values: {},
});

const endOf = ({ toMs }: HistoryEvent): number => toMs ?? Number.MAX_SAFE_INTEGER;

const changesOf = (formerValues: Values, values: Values) =>
  (['certificate', 'release'] as const).flatMap((kind) => {
    const text = values[kind];
    const hasChanged =
      formerValues[kind] !== undefined && text !== undefined && text !== formerValues[kind];
    return hasChanged ? [{ kind, text }] : [];
  });

function statesOf(
  ip: Ip,
  { status, heartbeats, nowMs }: Observation,
  periods: History['events'],
): readonly State[] {
  const { krillRefusal, parts } = status;
  const state = (kind: State['kind'], text = '', fromMs = nowMs): State => ({
    node: ip,
    kind,
    fromMs,
    text: text.slice(0, textMaxLength),
  });
  // During a failover, the new Krill waits for the locks of the old one. That is no fault.
  const lockWaitText = krillRefusal?.waits === true ? refusalFault(krillRefusal).what : null;
  const krill = hasComponent(status, 'krill') && parts.find(({ name }) => name === 'krill');
  const startOfKrill = (at = '') => state('krill', at, Date.parse(at) || nowMs);
  const openPeriods = periods.filter(({ toMs }) => toMs === null);
  const faults = status.faults.filter(({ what }) => what !== lockWaitText);
  // `foldFaults` hides a fault that another one causes. If its period is already open, it still continues.
  const visibleFaults = [
    ...foldFaults(faults.map((each) => ({ ...each, node: ip }))),
    ...openPeriods,
  ];
  const openHeals = openPeriods.filter(
    ({ kind, node }) => kind === 'healing' && mayBeBehind(node, status),
  );
  const laggingBricks = new Set([
    ...bricksBehind(ip, status),
    ...openHeals.map(({ node }) => node),
  ]);
  return [
    ...faults
      .filter(({ code }) => visibleFaults.some((each) => each.code === code))
      .map(
        ({ code, what }): State => ({
          ...state('problem', what),
          code,
          ...(code === 'update-held' && { isHold: true }),
        }),
      ),
    ...(status.stopped === true ? [state('stopped')] : []),
    ...[...laggingBricks].map((node) => ({ ...state('healing'), node })),
    ...(krill ? [startOfKrill(krill.startedAt)] : []),
    ...silentPeers(heartbeats, periods).map(([node, awayMs]) => ({
      ...state('away', '', nowMs - awayMs),
      node,
    })),
  ];
}

/**
 * The nodes whose bricks lack changes, as this node's brick records it in `aheadOf`. `storage` cannot tell, because it
 * is `healing` on the source of a heal, too. A lag of a few files for some seconds (`isLeadBrief`) is ignored.
 */
function bricksBehind(self: Ip, { storage, brick }: NodeStatus): readonly Ip[] {
  if (storage !== 'healing' || brick === undefined) return [];
  if (!brick?.complete) return [self];
  return brick.isLeadBrief ? [] : (brick.aheadOf ?? []);
}

/** Whether an open `healing` period continues without a report: those come and go while a node is degraded. */
const mayBeBehind = (node: Ip, status: NodeStatus): boolean =>
  status.storage === 'down' ||
  (status.storage === 'healing' && status.brick === undefined) ||
  status.brick?.aheadOf === null ||
  (status.brick?.isLeadBrief && status.brick.aheadOf.includes(node)) ||
  status.faults.some(({ about }) => about?.includes(node));

/** [address, ms of silence] of each peer that is away. A node cut off from the majority adds no new ones. */
function silentPeers({ majority, nodes }: SeenByHeartbeats, periods: History['events']) {
  const others = Object.entries(nodes);
  const isCutOff = !majority && others.length > 1;
  const wasAway = (ip: string) =>
    periods.some(({ kind, node, toMs }) => kind === 'away' && node === ip && toMs === null);
  return others.flatMap(([ip, peer]) => {
    if (isCutOff && !wasAway(ip)) return [];
    // After a restart, this agent has only its stored history.
    if (peer === null) return wasAway(ip) ? [[ip as Ip, 0] as const] : [];
    return peer.seenMs > awayAfterMs ? [[ip as Ip, peer.seenMs] as const] : [];
  });
}

/** Continues the periods whose state lasts or recurs, ends the others, and starts new ones. */
function followStates(
  periods: History['events'],
  states: readonly State[],
  { nowMs, addEvent }: Observation,
) {
  const newStates = new Set(states);
  const oldPeriods = periods.map((period): HistoryEvent => {
    const state = states.find((each) => newStates.has(each) && isSame(period, each, nowMs));
    if (state !== undefined) {
      newStates.delete(state);
      if (period.toMs !== null) addEvent?.({ ...startEvent(state), atMs: nowMs });
      return { ...period, text: state.text, toMs: null };
    }
    if (period.toMs !== null) return period;
    // A fault is not cleared while another text has the same code.
    const end = states.some(({ code }) => code && code === period.code) ? null : endEvent(period);
    if (end !== null) addEvent?.({ ...end, atMs: nowMs });
    return { ...period, toMs: nowMs };
  });
  for (const state of newStates)
    addEvent?.({ ...startEvent(state), atMs: Math.round(state.fromMs) });
  return [...oldPeriods, ...[...newStates].map((state) => ({ ...state, toMs: null }))];
}

function isSame(event: HistoryEvent, state: State, nowMs: number): boolean {
  if (event.node !== state.node || event.kind !== state.kind) return false;
  // Each start of Krill is an event of its own.
  if (event.kind === 'krill') return event.toMs === null && event.text === state.text;
  const recurs = event.kind === 'problem' && nowMs - (event.toMs ?? nowMs) < recurrenceWindowMs;
  // The text of a hold changes with its review.
  const isAlike =
    (event.isHold === true && state.isHold === true) ||
    withoutNumbers(event.text) === withoutNumbers(state.text);
  return (event.toMs === null || recurs) && isAlike;
}

/** "… for 20 s" and "… for 40 s" are the same problem. */
const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '#');

function withSerial(serials: History['serials'], serial: number | null, nowMs: number) {
  const slot = Math.floor(nowMs / slotMs);
  const earlierSerials = serials.filter(([at]) => at > slot - daySlots && at < slot);
  return serial === null ? earlierSerials : [...earlierSerials, [slot, serial] as const];
}
