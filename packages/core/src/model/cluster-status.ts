import type { Agents } from '../ports/ports.ts';
import { servingNames } from '../services/services.ts';
import { answersOf } from './answers-of.ts';
import type { Ip } from './ip.ts';
import {
  type CaProgress,
  type Domains,
  describeRefusal,
  hasPart,
  type NodeStatus,
} from './node-status.ts';

/** The status of each node whose agent answers. */
export type Answers = ReadonlyMap<Ip, NodeStatus>;

export type ClusterSummary = ReturnType<typeof summarise>;

/** What the answers of the nodes say together. @param own the status of the node that asks */
export function summarise(own: NodeStatus, given: Answers) {
  const all = withoutOldRefusals(own, given);
  const answers = new Map([...all].filter(([, status]) => isOurs(own, status)));
  const usual = usualRelease(own, answers);
  const isSpared = (ip: Ip): boolean => !all.has(ip) && own.drainedNodes?.includes(ip) === true;
  const nodes = own.nodes.map((ip, at) => ({
    ip,
    role: at === 0 ? ('master' as const) : ('slave' as const),
    ...(isSpared(ip) ? spared : nodeRow(all.get(ip), own, usual)),
  }));
  const services = servicesOf(own, answers, own.nodes.filter((ip) => !isSpared(ip)).length);
  const found = [lostCertificateFiles(own, answers), damagedData(answers)];
  const problems = found.filter((problem) => problem !== null);
  const sound = nodes.every(({ problems }) => problems.length === 0);
  const stopped = own.stopped === true;
  const complete = services.every(({ running, desired }) => running === desired);
  // A node without a copy has nothing to heal.
  const isWhole = nodes.every(({ storage }) => storage === 'ok' || storage === 'client');
  return {
    ok: !stopped && sound && problems.length === 0 && complete && nodes.length > 0,
    /** All copies of the volume are online and complete, so another server may be taken down. */
    copiesWhole: nodes.length > 0 && isWhole,
    stopped,
    cluster: { id: own.cluster?.id ?? null, epoch: own.cluster?.epoch ?? null },
    nodes,
    /** Problems of the whole cluster. Each node also has its own. */
    problems: [...problems, ...(own.nodes.length > 0 ? [] : own.problems)],
    services,
    /** The newest scheduled or manual backup in `backup.directory`, and the nodes that have one. */
    backup: newestBackup(own, answers),
    krill: { node: own.nodes.find((ip) => hasPart(answers.get(ip), 'krill')) ?? null },
    /** Krill's CA, and what it lacks before its first ROA. Null if that is unknown. */
    ca: caIn(answers),
    /** Useful information about the whole cluster that is no problem. */
    notes: [] as readonly string[],
    uris: own.domains && urisOf(own.domains, publishes(own)),
  };
}

/** A node reports a refusal for some seconds longer. If Krill answers anywhere, it is outdated. */
function withoutOldRefusals(own: NodeStatus, found: Answers): Answers {
  const runs = [...found.values()].some(
    (status) => isOurs(own, status) && hasPart(status, 'krill'),
  );
  if (!runs) return found;
  return new Map(
    [...found].map(([ip, status]) => {
      const refused = status.krillRefusal && describeRefusal(status.krillRefusal);
      return [ip, { ...status, problems: status.problems.filter((each) => each !== refused) }];
    }),
  );
}

/** A node that ran Krill a moment ago may still report the CA. */
export const caIn = (answers: Answers): CaProgress | null =>
  [...answers.values()].find((status) => status.ca && hasPart(status, 'krill'))?.ca ?? null;

function newestBackup({ nodes }: NodeStatus, answers: Answers) {
  const found = nodes.flatMap((ip) => {
    const at = answers.get(ip)?.lastBackup ?? null;
    return at === null ? [] : [{ ip, at }];
  });
  const newest = (times: readonly string[]) => times.toSorted().at(-1);
  const at = newest(found.map((each) => each.at));
  if (at === undefined) return null;
  const copies = nodes.map((ip) => answers.get(ip)?.lastCopiedBackup);
  return {
    ...{ at, nodes: found.map(({ ip }) => ip) },
    /** The newest one that is known to be on `backup.remote`; absent without this key. */
    ...(copies.some((copy) => copy !== undefined) && {
      copiedAt: newest(copies.filter((copy) => typeof copy === 'string')) ?? null,
    }),
  };
}

/** Names the file, the newest backup, and the command. Null if no damage is known. */
function damagedData(answers: Answers): string | null {
  const all = [...answers.values()];
  // A node reports damage for a while after Krill has left it. A running Krill knows better.
  const running = all.filter((status) => hasPart(status, 'krill'));
  const damage = (running.length > 0 ? running : all).find((each) => each.krillDamage)?.krillDamage;
  if (damage === undefined) return null;
  const [newest] = all
    .filter(({ lastBackupFile }) => lastBackupFile !== undefined)
    .toSorted((a, b) => String(b.lastBackup).localeCompare(String(a.lastBackup)));
  const todo =
    newest === undefined
      ? 'no node has a backup: fetch your newest one, and run "krillmanager restore FILE"'
      : `the newest backup is of ${newest.lastBackup}: on ${newest.ip}, run "krillmanager restore ${newest.lastBackupFile}"`;
  return `Krill's data is damaged: ${damage}, and deleting empty files is no cure; ${todo}`;
}

const silent = {
  online: false,
  storage: 'down',
  swarm: 'down',
  session: null,
  serial: null,
  problems: ['its agent does not answer'],
  release: null,
  notes: [] as readonly string[],
} as const;

/** A drained node that does not answer. If the others cannot do without it, they have problems. */
const spared = {
  ...silent,
  problems: [] as readonly string[],
  notes: ['drained: it may be off'] as readonly string[],
};

function nodeRow(status: NodeStatus | undefined, own: NodeStatus, usual: string) {
  if (status === undefined) return silent;
  const { storage, swarm, session, serial, release, krillStart, notes = [] } = status;
  const problem = judgeTogether(own, status, usual);
  const problems = [...status.problems, ...(problem === null ? [] : [problem])];
  const starts = krillStart === undefined ? [] : [`Krill is starting here: ${krillStart}`];
  return {
    ...{ online: true, storage, swarm, session, serial, problems, release },
    /** Useful information that is no problem. */
    notes: [...starts, ...notes],
  };
}

function servicesOf(own: NodeStatus, answers: Answers, nodes: number) {
  const service = (name: string, desired: number) => ({
    name,
    running: [...answers.values()].filter((status) => hasPart(status, name)).length,
    desired: own.stopped ? 0 : desired,
  });
  const serving = servingNames(publishes(own)).map((name) => service(name, nodes));
  return [service('krill', 1), ...serving];
}

/** The nodes do not serve a third party's repository. */
const publishes = ({ mode }: NodeStatus): boolean => mode !== 'third-party';

const urisOf = ({ krill, rrdp, rsync }: Domains, repository: boolean) => ({
  ui: `https://${krill}/`,
  api: `https://${krill}/api/v1/`,
  rrdp: repository ? `https://${rrdp}/rrdp/notification.xml` : null,
  rsync: repository ? `rsync://${rsync}/repo/` : null,
});

/** A server may answer at an address of this cluster but belong to another cluster. */
const isOurs = (own: NodeStatus, { cluster }: NodeStatus): boolean =>
  cluster === null || (cluster.id === own.cluster?.id && cluster.epoch === own.cluster.epoch);

/** A problem of a node that shows only in comparison with the others. Null if there is none. */
function judgeTogether(own: NodeStatus, status: NodeStatus, usual: string): string | null {
  if (!isOurs(own, status)) {
    const { id, epoch } = status.cluster ?? {};
    return `this server belongs to another cluster (${id}, epoch ${epoch}) than the server on which you run this command`;
  }
  if (status.release === usual) return null;
  return `it has release ${status.release}, and the other servers have ${usual}: install the same release on all servers, then run "krillmanager init"`;
}

/** The release of most nodes. If two are equally frequent, that of the node listed first. */
function usualRelease({ nodes, release: own }: NodeStatus, answers: Answers): string {
  const releases = nodes.flatMap((ip) => answers.get(ip)?.release ?? []);
  const countOf = (release: string) => releases.filter((each) => each === release).length;
  return releases.toSorted((a, b) => countOf(b) - countOf(a))[0] ?? own;
}

/**
 * Reports that no server has the operator's certificate files, from which the certificate is
 * renewed. Nothing is reported if a server does not answer or has an older agent, because it may
 * have them.
 */
function lostCertificateFiles({ nodes }: NodeStatus, answers: Answers): string | null {
  const sources = nodes.map((ip) => answers.get(ip)?.certificateSource);
  const [first] = sources;
  if (first === undefined || sources.some((source) => source?.present !== false)) return null;
  const { file, expiresAt } = first;
  const end =
    expiresAt === undefined ? 'The one in use' : `The one in use ends at ${expiresAt} and`;
  return [
    `no server has ${file}, from which the certificate is renewed.`,
    `${end} cannot be renewed: put certificate and key there again, on any server,`,
    'or name other files in tls.certificate and tls.key and run "krillmanager init"',
  ].join(' ');
}

/** Asks the agents of these nodes. */
export const statusOfAll = (
  nodes: readonly Ip[],
  agents: Pick<Agents, 'status'>,
): Promise<Answers> => answersOf(nodes, (ip) => agents.status(ip));
