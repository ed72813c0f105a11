import {
  type Answers,
  type ClusterFault,
  type ClusterSummary,
  count,
  dayMs,
  describeAudit,
  durationText,
  foldNotes,
  hasComponent,
  type Ip,
  isInHeadline,
  isStarting,
  mayRunKrill,
  type NodeStatus,
  namesItsNodes,
  nextSteps,
  paths,
  servingNames,
  summarise,
  timeText,
} from '@krillmanager/core';
import { type History, type HistoryEvent, slotMs } from '../../status/history.ts';
import { brickCell } from './brick-cell.ts';
import { mergeEvents, stateSinceMs } from './merge-events.ts';
import { plottedMs, serialPlots } from './serial-plot.ts';

export interface PageSources {
  /** The node that makes the page. */
  readonly self: Ip | null;
  /** What its agent does. */
  readonly doing: string;
  readonly answers: Answers;
  readonly histories: ReadonlyMap<Ip, History>;
  readonly nowMs: number;
}

/** `note`: worth knowing, no fault. */
type Tone = 'ok' | 'note' | 'bad' | 'quiet';

const maxEvents = 15;

/** All that the page shows, as text. */
export function pageView({ self, doing, answers, histories, nowMs }: PageSources) {
  // If this node's status hangs, the status of another node has the same list of nodes.
  const ownStatus = (self && answers.get(self)) ?? [...answers.values()][0];
  const origin = { at: new Date(nowMs).toISOString().slice(11, 19), self };
  if (ownStatus === undefined || ownStatus.cluster === null)
    return { ...origin, ...viewWithoutCluster(doing, self !== null) };
  const status = summarise(ownStatus, answers, self);
  const events = mergeEvents(histories.values());
  const candidates = mayRunKrill(ownStatus, answers, status.faults);
  const problems = status.faults.filter((fault) => !isInHeadline(fault)).map(problemView);
  const since = stateSinceMs(status.ok, events, histories.values());
  const plots = serialPlots(histories, nowMs);
  const plotMs = plottedMs(histories, nowMs);
  return {
    ...origin,
    ...headlineOf(status, problems.length),
    name: ownStatus.domains?.krill ?? '',
    since:
      since === null
        ? ''
        : keepUnits(`since ${timeText(since)}, for ${durationText(nowMs - since)}`),
    serving: servingText(status, answers),
    problems,
    notes: notesOf(status),
    serialTitle: plotMs === 0 ? 'Serial' : `Serial, last ${durationText(plotMs + slotMs)}`,
    nodes: status.nodes.map((node) =>
      nodeView(node, answers.get(node.ip), {
        status,
        arbiter: ownStatus.arbiter,
        plots,
        histories,
        nowMs,
      }),
    ),
    facts: factsOf(status, ownStatus, events, candidates, nowMs),
    next: nextSteps(status).map(([what, how]) => ({ what, how })),
    events: events.slice(0, maxEvents).map((event) => eventView(event, nowMs)),
  };
}

/** On a server that is in no cluster, and while all nodes are too slow. */
const viewWithoutCluster = (doing: string, isMember: boolean) => ({
  tone: (isMember ? 'bad' : 'note') as Tone,
  headline: isMember ? 'No node answers in time' : 'This server is in no cluster',
  name: '',
  since: '',
  serving: `Its agent: ${doing}`,
  problems: [],
  notes: [],
  nodes: [],
  facts: [],
  next: [],
  events: [],
});

function headlineOf({ ok, stopped, copiesWhole, nodes }: ClusterSummary, problems: number) {
  const headlineIn = (tone: Tone, headline: string) => ({ tone, headline });
  if (stopped) return headlineIn('note', 'Stopped');
  if (!ok) return headlineIn('bad', problems === 1 ? 'One problem' : `${problems} problems`);
  if (copiesWhole) return headlineIn('ok', 'All is well');
  const isOff = nodes.some(({ online }) => !online);
  return headlineIn('note', isOff ? 'A drained server is off' : 'Bricks are healing');
}

function servingText({ nodes, stopped }: ClusterSummary, answers: Answers): string {
  if (stopped) return '"krillmanager start" starts the cluster';
  const readyCount = nodes.filter(({ ip }) => answers.get(ip)?.serving.ready === true).length;
  return `${readyCount} of ${count(nodes.length, 'node')} ${readyCount === 1 ? 'answers' : 'answer'} relying parties`;
}

const problemView = ({ code, nodes, what, todo, manual }: ClusterFault) => ({
  /** Empty for a problem that only shows in the whole cluster. */
  where: namesItsNodes({ code }) ? '' : nodes.join(', '),
  what: nodes.length === 0 || namesItsNodes({ code }) ? sentence(what) : what,
  todo: sentence(todo),
  code,
  manual: `${paths.release}/${manual}`,
});

const sentence = (text: string): string =>
  `${text.slice(0, 1).toUpperCase()}${text.slice(1)}${/[.!?…]$/.test(text) ? '' : '.'}`;

/** A no-break space keeps "52 s" on one line. */
const keepUnits = (text: string): string =>
  text.replaceAll(/(?<=\d) (?=(s|min|h|days)\b)/g, '\u00a0');

const healingAdvice = 'Stop no other server until all bricks are complete.';

function notesOf({ nodes, notes, ok, stopped, copiesWhole }: ClusterSummary) {
  return [
    ...(copiesWhole || stopped || !ok ? [] : [{ where: '', text: healingAdvice }]),
    ...notes.map((text) => ({ where: '', text })),
    ...foldNotes(nodes),
  ];
}

interface NodeContext {
  readonly status: ClusterSummary;
  readonly arbiter: Ip | undefined;
  readonly plots: ReadonlyMap<Ip, string>;
  readonly histories: ReadonlyMap<Ip, History>;
  readonly nowMs: number;
}

function nodeView(
  { ip, online, copy, swarm, serial, problems }: ClusterSummary['nodes'][number],
  answer: NodeStatus | undefined,
  { status, arbiter, plots, histories, nowMs }: NodeContext,
) {
  const cell = (text: string, tone: Tone = 'ok') => ({ text, tone });
  const tone: Tone = problems.length > 0 ? 'bad' : online ? 'ok' : 'note';
  const unknownCell = cell('unknown', 'quiet');
  return {
    ip,
    hostname: answer?.hostname ?? rememberedHostname(ip, histories),
    tone,
    online,
    plot: plots.get(ip) ?? '',
    runsKrill: status.krill.node === ip,
    serial: serial === null ? (online ? 'none' : 'unknown') : String(serial),
    cells: [
      { name: 'Volume', ...(answer ? brickCell(answer, copy, ip === arbiter) : unknownCell) },
      { name: 'Swarm', ...(online ? cell(swarm, swarm === 'down' ? 'bad' : 'ok') : unknownCell) },
      { name: 'Services', ...(answer ? servicesOf(answer) : unknownCell) },
      { name: 'Certificate', ...(answer ? certificateOf(answer, nowMs) : unknownCell) },
    ],
  };
}

const rememberedHostname = (ip: Ip, histories: ReadonlyMap<Ip, History>): string =>
  [...histories.values()].flatMap(({ hostnames }) => hostnames?.[ip] ?? [])[0] ?? '';

function servicesOf(answer: NodeStatus): { readonly text: string; readonly tone: Tone } {
  if (answer.stopped === true) return { text: 'stopped', tone: 'note' };
  const names = servingNames(answer.mode !== 'third-party');
  const startingNames = names.filter((name) => isStarting(answer, name));
  const unhealthyNames = names.filter(
    (name) => !hasComponent(answer, name) && !startingNames.includes(name),
  );
  if (unhealthyNames.length > 0)
    return { text: `unhealthy: ${unhealthyNames.join(', ')}`, tone: 'bad' };
  return startingNames.length > 0
    ? { text: `starting: ${startingNames.join(', ')}`, tone: 'note' }
    : { text: 'all run', tone: 'ok' };
}

function certificateOf({ certificate }: NodeStatus, nowMs: number) {
  if (certificate === undefined) return { text: 'none', tone: 'note' as Tone };
  const leftMs = Date.parse(certificate.notAfter) - nowMs;
  const tone: Tone = leftMs < 0 ? 'bad' : leftMs < 7 * dayMs ? 'note' : 'ok';
  return { text: `until ${certificate.notAfter.slice(0, 10)}`, tone };
}

/** @param candidates the silent nodes on which Krill may still run */
function factsOf(
  { krill, audit, backup, ca, publishers, uris, cluster }: ClusterSummary,
  { release }: NodeStatus,
  events: readonly HistoryEvent[],
  candidates: readonly Ip[],
  nowMs: number,
) {
  const start = events.find(({ kind, toMs }) => kind === 'krill' && toMs === null);
  const since = start === undefined ? '' : ` since ${timeText(start.fromMs)}`;
  const absenceText =
    candidates.length === 0
      ? 'runs on no node'
      : `unknown: it may run on ${candidates.join(' or ')}`;
  const facts: readonly (readonly [name: string, text: string | null])[] = [
    ['Krill', krill.node === null ? absenceText : `on ${krill.node}${since}`],
    ['CA', ca?.handle ?? null],
    ['Publishers', publishers?.toString() ?? null],
    ['Audit', describeAudit(audit, nowMs)],
    ['Last backup', backup === null ? 'none' : backupText(backup, nowMs)],
    ['RRDP', uris?.rrdp ?? null],
    ['rsync', uris?.rsync ?? null],
    ['Release', release],
    ['Cluster', cluster.id?.slice(0, 8) ?? null],
  ];
  return facts.flatMap(([name, text]) => (text === null ? [] : [{ name, text: keepUnits(text) }]));
}

function backupText(
  { at, nodes, copiedAt }: NonNullable<ClusterSummary['backup']>,
  nowMs: number,
): string {
  const atMs = Date.parse(at);
  const offSiteText = copiedAt ? `; off site: ${timeText(Date.parse(copiedAt))}` : '';
  return `${timeText(atMs)} (${durationText(nowMs - atMs)} ago), on ${nodes.join(', ')}${offSiteText}`;
}

function eventView(event: HistoryEvent, nowMs: number) {
  const { node, kind, fromMs, toMs } = event;
  const isOngoing = toMs === null;
  const length = keepUnits(durationText((toMs ?? nowMs) - fromMs));
  const isFault = kind === 'problem' || kind === 'away';
  return {
    node,
    at: timeText(fromMs),
    text: keepUnits(eventText(event, isOngoing)),
    length: toMs === fromMs ? '' : `${length}${isOngoing ? ' so far' : ''}`,
    tone: (isOngoing && isFault ? 'bad' : 'ok') as Tone,
  };
}

function eventText({ kind, text, isHold }: HistoryEvent, isOngoing: boolean): string {
  switch (kind) {
    case 'problem': {
      // An event is one short line. Earlier releases have also stored what to do.
      const what = text.replace(/; .*/s, '');
      return isOngoing ? what : `${isHold ? 'held an update' : 'had a problem'}: “${what}”`;
    }
    case 'away':
      return isOngoing ? 'does not answer' : 'did not answer';
    case 'stopped':
      return isOngoing ? 'is stopped' : 'was stopped';
    case 'healing':
      return isOngoing ? 'lacks files of the volume' : 'lacked files of the volume';
    case 'krill':
      return isOngoing ? 'runs Krill' : 'ran Krill';
    case 'certificate':
      return `got a new certificate, valid until ${text.slice(0, 10)}`;
    case 'release':
      return `changed to release ${text}`;
  }
}
