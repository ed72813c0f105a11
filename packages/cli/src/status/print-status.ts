import {
  brickHealth,
  type ClusterFault,
  count,
  describeAudit,
  describeFault,
  foldNotes,
  hourMs,
  isInHeadline,
  namesItsNodes,
  nextSteps,
  paths,
  table,
} from '@krillmanager/core';
import { readableLine } from '../render/readable-line.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { ConfigurationDrift } from './configuration-drift.ts';

export function statusText(status: ClusterStatus): string {
  const { cluster, nodes, services, krill, uris, origins } = status;
  const rows = nodes.map((node) => [
    node.ip,
    node.role,
    node.online ? 'online' : 'OFFLINE',
    ...(origins ? [] : [storageText(node), node.swarm]),
    serialText(node.serial, status),
    node.ip === krill.node ? 'Krill' : '',
  ]);
  const faults = status.faults.filter((fault) => !isInHeadline(fault));
  const notes = [...status.notes.map((note) => `  ! ${note}`), ...nodeNotes(nodes)];
  return [
    cluster.id === null
      ? headline(status)
      : `${headline(status)}  (${origins ? `mirror of ${origins.join(', ')}` : `cluster ${cluster.id}`})`,
    '',
    ...table(rows),
    '',
    ...table(
      services.map(({ name, running, desired, starting }) => [
        name,
        `${running}/${desired}${starting ? `, ${starting} starting` : ''}`,
      ]),
    ),
    ...(cluster.id === null || origins ? [] : ['', `  ${describeAudit(status.audit, Date.now())}`]),
    ...(status.publishers ? [`  ${count(status.publishers, 'publisher')}`] : []),
    ...(status.backup === null ? [] : [lastBackup(status.backup)]),
    ...(faults[0] ? ['', ...faults.flatMap(faultLines), '', runbookHint(faults[0])] : []),
    ...(notes.length > 0 ? ['', ...notes] : []),
    ...(status.configuration === undefined ? [] : ['', driftLine(status.configuration)]),
    ...(uris === null ? [] : ['', ...table(uriRows(uris))]),
    ...nextStepLines(status),
    '',
  ]
    .map(readableLine)
    .join('\n');
}

function faultLines(fault: ClusterFault): readonly string[] {
  const { code, nodes, manual } = fault;
  const isNamed = nodes.length === 0 || namesItsNodes(fault);
  const where = isNamed ? '' : `${nodes.join(', ')}: `;
  return [`  ✗ ${where}${describeFault(fault)}`, `    [${code}] ${paths.release}/${manual}`];
}

const runbookHint = ({ code }: ClusterFault): string =>
  `  For the impact and the repair, run "krillmanager explain ${code}".`;

function nextStepLines(status: ClusterStatus): readonly string[] {
  const steps = nextSteps(status);
  return steps.length === 0
    ? []
    : ['', '  Next:', ...steps.flatMap(([what, how]) => [`  ${what}`, `    ${how}`])];
}

function lastBackup({ at, nodes, copiedAt }: NonNullable<ClusterStatus['backup']>): string {
  const copy =
    copiedAt === undefined
      ? ''
      : copiedAt === null
        ? '; no off-site backup is known'
        : `; the newest off-site backup was made ${ago(copiedAt)} ago`;
  return `  last backup ${ago(at)} ago, on ${nodes.join(', ')}${copy}`;
}

function ago(at: string): string {
  const hours = Math.floor((Date.now() - Date.parse(at)) / hourMs);
  if (hours < 1) return 'less than an hour';
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

const driftLine = ({ file, keys }: ConfigurationDrift): string =>
  keys === null
    ? `  ! ${file} is not valid: see "krillmanager config check"`
    : `  ! ${file} differs from what was applied (${keys.join(', ')}): "krillmanager init" applies it, unless the settings have changed since it was written`;

const nodeNotes = (nodes: ClusterStatus['nodes']): readonly string[] =>
  foldNotes(nodes).map(({ where, text }) => `  ! ${where === '' ? '' : `${where}: `}${text}`);

type NodeRow = ClusterStatus['nodes'][number];

/** An agent that has just started says `absent` until GlusterFS has answered it. */
const isStorageUnknown = ({ storage, swarm }: NodeRow): boolean =>
  storage === 'absent' && swarm !== 'absent';

function storageText(node: NodeRow): string {
  if (isStorageUnknown(node)) return 'storage not checked yet';
  const { storage, copy, syncing } = node;
  const health = brickHealth({ storage, copy });
  // Too few other bricks answer to tell which one lacks changes. This may be the only good one.
  if (health === 'healing' && copy === 'unknown') return 'storage up (not compared)';
  const lacksChanges = copy === 'behind' || copy === 'incomplete';
  return `storage ${health}${lacksChanges ? ` (${syncing ? 'syncing' : copy})` : ''}`;
}

function headline(status: ClusterStatus): string {
  const { ok, stopped, copiesWhole, cluster, nodes, origins, waitingSlave } = status;
  if (waitingSlave) {
    const master = waitingSlave.master === null ? 'a master' : `its master ${waitingSlave.master}`;
    return `✗ this server is a slave that waits for ${master}: run "krillmanager init" there, with this server in its list`;
  }
  if (cluster.id === null) return '✗ this server is in no cluster: see "krillmanager help init"';
  if (stopped) return '✗ stopped: "krillmanager start" starts it';
  if (!ok) return '✗ not all is well';
  if (copiesWhole || origins) return '✓ all is well';
  if (nodes.some(({ online }) => !online)) {
    return '✓ clients are served, but a drained server is off: do not stop another server yet';
  }
  if (nodes.some(isStorageUnknown)) {
    return '✓ clients are served, but a brick is not checked yet: do not stop another server yet';
  }
  return '✓ clients are served, but bricks are healing: do not stop another server yet';
}

const uriRows = (uris: NonNullable<ClusterStatus['uris']>): readonly (readonly string[])[] =>
  Object.entries(uris).flatMap(([name, uri]) => (uri === null ? [] : [[name, uri]]));

/** With a third party's repository there is no content. */
function serialText(serial: number | null, { uris }: ClusterStatus): string {
  if (serial !== null) return `serial ${serial}`;
  return uris?.rrdp === null ? '' : 'no content';
}
