import { count } from '../base/count.ts';
import type { Ip } from '../base/ip.ts';
import { type Fault, fault } from '../faults/fault.ts';
import type { FaultCode } from '../faults/fault-codes.ts';
import type { FaultAt } from '../faults/fold-faults.ts';
import { hasBarredBrick } from './copy-state.ts';
import {
  type Answers,
  exceptShutOut,
  hasComponent,
  hasFault,
  isStarting,
  type NodeStatus,
} from './node-status.ts';

/**
 * The faults that show only in the answers of all nodes together. `own` is the status of the node that asks, `answers`
 * has that of each node that answers, and `silent` lists the nodes that do not.
 */
export const clusterFaults = (
  own: NodeStatus,
  answers: Answers,
  silent: readonly Ip[],
): readonly Fault[] =>
  [
    lostQuorum(own, answers, silent),
    lostLeader(own, answers),
    outsideSwarm(answers),
    damagedData(answers),
    unfinishedChange(own, answers),
    lostCertificateFiles(own, answers),
  ].filter((found) => found !== null);

const volumeLost: readonly FaultCode[] = [
  'volume-not-mounted',
  'volume-silent',
  'volume-copies-missing',
];

/**
 * Whether the GlusterFS volume has lost its quorum. One node cannot tell that from a fault of its own connection. Nor
 * does the number of running bricks tell, because a brick that is still being filled has no vote on a file.
 */
function lostQuorum(own: NodeStatus, answers: Answers, silent: readonly Ip[]): Fault | null {
  const all = [...answers.values()].filter(({ cluster }) => cluster !== null);
  const newServers = own.nodes.filter((ip) => answers.get(ip)?.cluster === null);
  const missing = silent.length + newServers.length;
  const withVolume = all.filter((status) => !hasFault(status, ...volumeLost)).length;
  const lacksBricks = all.some((status) => hasFault(status, 'volume-copies-missing'));
  const runsKrill = all.some((status) => hasComponent(status, 'krill'));
  // If no node has the volume, a report of too few bricks or a missing majority proves the loss. Otherwise it takes
  // such a report, no running Krill, and at most half of the nodes with the volume.
  const isLost =
    withVolume === 0
      ? lacksBricks || (all.length > 0 && missing * 2 > own.nodes.length)
      : lacksBricks && !runsKrill && withVolume * 2 <= own.nodes.length;
  if (!isLost) return null;
  const names = silent.join(', ');
  const away =
    silent.length === 0 ? '' : `${names} ${silent.length === 1 ? 'does' : 'do'} not answer, and `;
  const reinstalled =
    newServers.length === 0
      ? ''
      : `${newServers.join(', ')} ${newServers.length === 1 ? 'is' : 'are'} in no cluster, as after a reinstallation, and `;
  const what = [
    `the volume lacks its quorum: ${away}${reinstalled}too few complete bricks are left`,
    'Krill cannot run',
    ...(own.mode === 'third-party' ? [] : [stillServed(all)]),
  ];
  return fault('volume-no-quorum', what.join('. '), quorumAdvice(own, answers, silent, newServers));
}

function quorumAdvice(
  own: NodeStatus,
  answers: Answers,
  silent: readonly Ip[],
  newServers: readonly Ip[],
): string {
  if (silent.length > 0)
    return `start ${silent.join(', ')} again: Krill then starts by itself. Only if that is impossible, ${recoveryAdvice(own, answers)}`;
  // With fewer new servers, the other bricks still have a quorum once they run.
  if (newServers.length * 2 >= (own.copyCount ?? 3))
    return `${recoveryAdvice(own, answers)}. Then add the new servers with "krillmanager init"`;
  return 'see with "gluster volume status" which bricks are down, and whether the nodes reach each other';
}

export const noSwarmLeader = fault(
  'swarm-no-leader',
  'Docker Swarm: The swarm does not have a leader, so Krill cannot fail over',
  'an election takes up to a minute. If it stays so, check that a majority of the managers are up and reach each other',
);

/** Every node answers, and none leads the Swarm. Docker itself reports that only after it has waited for a leader. */
function lostLeader({ nodes }: NodeStatus, answers: Answers): Fault | null {
  const all = nodes.map((ip) => answers.get(ip));
  const hasSwarm = all.some((each) => each?.swarm === 'manager');
  return hasSwarm && all.every((each) => each?.leadsSwarm === false) ? noSwarmLeader : null;
}

/**
 * Finds nodes that serve, and so were in the Swarm, but are out of it. `missingKrill` reports if no manager is left.
 */
function outsideSwarm(answers: Answers): Fault | null {
  const all = [...exceptShutOut(answers)];
  const about = all
    .filter(([, { swarm, serving }]) => swarm === 'absent' && serving.hash !== null)
    .map(([ip]) => ip);
  if (about.length === 0 || !all.some(([, { swarm }]) => swarm === 'manager')) return null;
  const what = 'this node is not in the Swarm, so Krill cannot run here';
  const remedy = 'its agent rejoins by itself. If it stays so, see "krillmanager logs agent"';
  return { ...fault('swarm-fails', what, remedy), about };
}

function recoveryAdvice({ arbiter }: NodeStatus, answers: Answers): string {
  const complete = [...answers.keys()].filter(
    (ip) => ip !== arbiter && answers.get(ip)?.brick?.complete && !hasBarredBrick(ip, answers),
  );
  if (complete.length > 0) return `run "krillmanager recover" on ${complete.join(' or ')}`;
  return [...answers.values()].every(({ brick }) => brick !== undefined)
    ? 'restore a backup on a new cluster: no brick that is left has all data'
    : 'run "krillmanager recover" on a node whose brick is complete';
}

/** What relying parties get without Krill, and until when. */
function stillServed(all: readonly NodeStatus[]): string {
  const ready = all.filter(({ serving, serial }) => serving.ready && serial !== null);
  if (ready.length === 0) return 'No node that answers has valid content for clients';
  const serial = Math.max(...ready.map((status) => status.serial ?? 0));
  const [end] = ready.flatMap(({ validUntil }) => validUntil ?? []).toSorted();
  const until =
    end === undefined ? 'until its manifests expire' : `and its first manifest expires at ${end}`;
  return `Clients still get serial ${serial} from ${count(ready.length, 'node')}, ${until}`;
}

/**
 * Detects an interrupted command by nodes with different serving containers, or by too few Swarm managers. With too
 * few, the loss of one server may cost the Swarm its quorum.
 */
function unfinishedChange(
  { nodes, managersWanted = 0 }: NodeStatus,
  answers: Answers,
): Fault | null {
  const all = nodes.map((ip) => answers.get(ip));
  if (all.some((each) => each?.swarm !== 'manager' && each?.swarm !== 'worker')) return null;
  const managers = all.filter((each) => each?.swarm === 'manager').length;
  const remedy = 'unless a command still runs, run "krillmanager init" on a manager';
  if (managers > 0 && managers < managersWanted) {
    const what = `the Swarm has ${count(managers, 'manager')}, and should have ${managersWanted}`;
    return fault('init-unfinished', what, remedy);
  }
  const differ = (of: (status: NodeStatus) => unknown): boolean =>
    new Set([...exceptShutOut(answers).values()].map(of)).size > 1;
  // Different releases are reported as such.
  if (!differ(({ serving }) => serving.hash) || differ(({ release }) => release)) return null;
  return fault('init-unfinished', 'a change of the services has not reached all nodes', remedy);
}

/** Names the file, the newest backup, and the command. Null if no damage is known. */
function damagedData(answers: Answers): Fault | null {
  const all = [...answers.values()];
  // A node reports damage for a while after Krill has left it. A running Krill knows better.
  const running = all.filter((status) => hasComponent(status, 'krill'));
  const damage = (running.length > 0 ? running : all).find((each) => each.krillDamage)?.krillDamage;
  if (damage === undefined) return null;
  const [newest] = all
    .filter(({ lastBackupFile }) => lastBackupFile !== undefined)
    .toSorted((a, b) => String(b.lastBackup).localeCompare(String(a.lastBackup)));
  return fault(
    'data-damaged',
    `Krill's data is damaged: ${damage}`,
    newest === undefined
      ? 'no node has a backup: fetch your newest one, and run "krillmanager restore FILE"'
      : `the newest backup is of ${newest.lastBackup}: on ${newest.ip}, run "krillmanager restore ${newest.lastBackupFile}"`,
  );
}

/**
 * Reports that no server has the operator's certificate files, from which the certificate is
 * renewed. Nothing is reported if a server does not answer, because it may have them.
 */
function lostCertificateFiles({ nodes }: NodeStatus, answers: Answers): Fault | null {
  const sources = nodes.map((ip) => answers.get(ip)?.certificateSource);
  const [first] = sources;
  if (first === undefined || sources.some((source) => source?.present !== false)) return null;
  const { file, expiresAt } = first;
  const end =
    expiresAt === undefined ? 'The one in use' : `The one in use expires at ${expiresAt} and`;
  return fault(
    'certificate-files-lost',
    `no server has ${file}, from which the certificate is renewed. ${end} cannot be renewed`,
    'put certificate and key there again, on any server, or name other files in tls.certificate and tls.key and run "krillmanager init"',
  );
}

interface Service {
  readonly name: string;
  readonly running: number;
  readonly desired: number;
}

/** A service that does not run as it should. Mostly another fault explains it. */
export function serviceFaults(
  service: Service,
  answers: Answers,
  mayRunKrill: readonly Ip[],
): readonly FaultAt[] {
  const { name, running, desired } = service;
  const logs = `"krillmanager logs ${name}"`;
  if (running === desired) return [];
  if (running > desired) {
    const what = `${name} runs on ${count(running, 'node')}, and should run on ${desired}`;
    return [{ ...fault('service-surplus', what, `if it stays so, see ${logs}`), node: null }];
  }
  if (name === 'krill') return [{ ...missingKrill(answers, mayRunKrill), node: null }];
  const remedy = `if it stays so, see "krillmanager logs agent" and ${logs}`;
  return [...answers]
    .filter(([, status]) => !hasComponent(status, name) && !isStarting(status, name))
    .map(([node]) => ({ ...fault('service-missing', `${name} does not run`, remedy), node }));
}

function missingKrill(answers: Answers, mayRunKrill: readonly Ip[]): Fault {
  const standings = [...answers.values()].map(({ swarm }) => swarm);
  const mayHaveManager =
    mayRunKrill.length > 0 || standings.includes('manager') || standings.includes('down');
  if (standings.includes('absent') && !mayHaveManager) {
    return fault(
      'krill-not-running',
      "Krill runs on no node, because no Swarm manager is left, as after a reset of Docker's data",
      'unless a command still runs, run "krillmanager init"',
    );
  }
  const [starting] = [...answers].find(([, { krillStart }]) => krillStart !== undefined) ?? [];
  if (starting === undefined && [...answers.values()].some((each) => each.lacksKrillService)) {
    return fault(
      'krill-not-running',
      'Krill runs on no node, because the Swarm has no service for it',
      'if a command was interrupted, run it again. Otherwise run "krillmanager init" on a manager',
    );
  }
  return fault(
    'krill-not-running',
    mayRunKrill.length > 0
      ? 'Krill was not found on the nodes that answer'
      : 'Krill runs on no node',
    starting === undefined
      ? 'if it stays so for more than a minute, see "krillmanager logs krill", and "docker service ps krillmanager-krill --no-trunc" on a manager. If a command was interrupted, run it again'
      : `wait: it is starting on ${starting}`,
  );
}
