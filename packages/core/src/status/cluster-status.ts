import type { Ip } from '../base/ip.ts';
import { notificationUri, repositoryUris, type UriSettings } from '../config/repository-uris.ts';
import { usualSettings } from '../config/service-settings.ts';
import { servingNames } from '../config/services.ts';
import { describePause } from '../events/pause.ts';
import { describeFault, type Fault, fault } from '../faults/fault.ts';
import { type FaultAt, foldFaults } from '../faults/fold-faults.ts';
import { markIfOutdated } from './audit.ts';
import { clusterFaults, serviceFaults } from './cluster-faults.ts';
import type { SetupProgress } from './next-steps.ts';
import { answersOfCluster, isSpared, nodeRows } from './node-rows.ts';
import {
  type Answers,
  hasComponent,
  isStarting,
  type NodeStatus,
  refusalFault,
} from './node-status.ts';
import { withPlainErrors } from './plain-errors.ts';

export type ClusterSummary = ReturnType<typeof summarise>;

/**
 * What the answers of the nodes say together.
 * @param own the status of the node that asks
 * @param agent the node whose agent asks. It runs, even if its answer is missing
 */
export function summarise(own: NodeStatus, given: Answers, agent: Ip | null = null) {
  const all = inPlainWords(withoutOldRefusals(own, given));
  const answers = answersOfCluster(own, all);
  const rows = nodeRows(own, all, agent);
  const nodes = rows.map(({ faults: _, ...node }) => node);
  const services = servicesOf(
    own,
    answers,
    own.nodes.filter((ip) => !isSpared(ip, own, all)).length,
  );
  const silent = own.nodes.filter((ip) => !all.has(ip) && ip !== agent);
  const ofCluster = clusterFaults(own, answers, silent);
  const pause = pauseIn(answers);
  const stopped = own.stopped === true;
  const faults = foldFaults([
    ...faultsAt(null, stopped ? [clusterStopped] : []),
    ...faultsAt(null, nodes.length > 0 ? [] : [noCluster, ...own.faults]),
    // Without its address, this server is in none of the rows.
    ...faultsAt(
      null,
      own.faults.filter(({ code }) => code === 'address-lost'),
    ),
    ...faultsAt(null, ofCluster),
    ...rows.flatMap((row) => faultsAt(row.ip, row.faults)),
    ...services.flatMap((service) =>
      serviceFaults(service, answers, mayRunKrill(own, all, ofCluster)),
    ),
  ]).toSorted(formerDefaultsLast);
  // A node without a brick has nothing to heal.
  const areBricksGood = nodes.every(
    ({ storage, copy }) => storage === 'client' || (storage === 'ok' && copy === 'good'),
  );
  return {
    ok: faults.length === 0,
    /** All copies of the volume are online and complete, so another server may be taken down. */
    copiesWhole: nodes.length > 0 && areBricksGood,
    stopped,
    ...(pause && { pausedUntil: pause.until }),
    cluster: { id: own.cluster?.id ?? null, epoch: own.cluster?.epoch ?? null },
    nodes,
    /** Only on a mirror: the servers that it copies. */
    ...(own.origins && { origins: own.origins }),
    /** Problems of the whole cluster. Each node also has its own. */
    problems: [...ofCluster.map(describeFault), ...(nodes.length > 0 ? [] : own.problems)],
    /** What is wrong in the cluster and on all nodes: one entry for each cause. */
    faults,
    services,
    /** The newest scheduled or manual backup in `backup.directory`, and the nodes that have one. */
    backup: newestBackup(own, answers),
    /** The last audit of the ROAs; null if there was none. */
    audit: newestAudit(answers),
    krill: { node: own.nodes.find((ip) => runs(answers.get(ip), 'krill')) ?? null },
    ...setupProgressIn(answers),
    /** Useful information about the whole cluster that is no problem. */
    notes: (pause?.notes ?? []) as readonly string[],
    uris:
      own.domains && urisOf({ domains: own.domains, uris: own.uris ?? usualSettings.uris }, own),
  };
}

/** The silent nodes on which Krill may still run: their agent may only be slow. */
export function mayRunKrill(
  own: NodeStatus,
  answers: Answers,
  faults: readonly Fault[],
): readonly Ip[] {
  const isDown =
    own.stopped ||
    faults.some(({ code }) => code === 'volume-no-quorum') ||
    [...answers.values()].some((each) => each.lacksKrillService || each.krillStart !== undefined);
  return isDown
    ? []
    : own.nodes.filter((ip) => !answers.has(ip) && !own.drainedNodes?.includes(ip));
}

function pauseIn(answers: Answers) {
  const [pause] = [...answers.values()]
    .flatMap((each) => each.pause ?? [])
    .toSorted((a, b) => b.version - a.version);
  if (pause?.untilMs == null) return null;
  const others = [...answers].flatMap(([ip, each]) => (each.pause ? [] : [ip]));
  const but = others.length > 0 ? `, but not on ${others.join(', ')}` : '';
  return {
    until: new Date(pause.untilMs).toISOString(),
    notes: [`${describePause(pause)}${but}; "krillmanager resume" ends the pause`],
  };
}

/** Sorts `former-defaults` last: it may stay for days, and `status` recommends the runbook of the first fault. */
const formerDefaultsLast = (a: Fault, b: Fault): number =>
  Number(a.code === 'former-defaults') - Number(b.code === 'former-defaults');

const faultsAt = (node: Ip | null, faults: readonly Fault[]): readonly FaultAt[] =>
  faults.map((each) => ({ ...each, node }));

const noCluster = fault(
  'no-cluster',
  'this server is in no cluster',
  'see "krillmanager help init"',
);
const clusterStopped = fault('stopped', 'the cluster is stopped', '"krillmanager start" starts it');

/** `status` and the page say these faults in their first line, so they do not list them. */
export const isInHeadline = ({ code }: Fault): boolean =>
  code === noCluster.code || code === clusterStopped.code;

/** Drops "Krill is not started" faults if Krill runs anywhere. A node keeps reporting them for some seconds. */
function withoutOldRefusals(own: NodeStatus, found: Answers): Answers {
  const isRunning = [...answersOfCluster(own, found).values()].some((status) =>
    hasComponent(status, 'krill'),
  );
  if (!isRunning) return found;
  return new Map(
    [...found].map(([ip, status]) => {
      const refused = status.krillRefusal && describeFault(refusalFault(status.krillRefusal));
      const problems = status.problems.filter((each) => each !== refused);
      const faults = status.faults.filter((each) => describeFault(each) !== refused);
      return [ip, { ...status, problems, faults }];
    }),
  );
}

/** Rewords errno and OpenSSL errors. Agents send them as they are. */
const inPlainWords = (answers: Answers): Answers =>
  new Map(
    [...answers].map(([ip, status]) => [
      ip,
      {
        ...status,
        problems: status.problems.map(withPlainErrors),
        faults: status.faults.map((each) => ({ ...each, what: withPlainErrors(each.what) })),
        notes: (status.notes ?? []).map(withPlainErrors),
      },
    ]),
  );

/** Asks only the node that runs Krill, because a node that ran it a moment ago may still have an old report. */
export function setupProgressIn(answers: Answers): SetupProgress {
  const { ca = null, publishers } =
    [...answers.values()].find(
      (status) => (status.ca ?? status.publishers) !== undefined && hasComponent(status, 'krill'),
    ) ?? {};
  return { ca, ...(publishers !== undefined && { publishers }) };
}

function newestAudit(answers: Answers) {
  const nodes = [...answers.values()];
  const newest = nodes
    .flatMap(({ audit }) => audit ?? [])
    .toSorted((a, b) => a.at.localeCompare(b.at))
    .at(-1);
  return newest ? markIfOutdated(newest, nodes) : null;
}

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
    at,
    nodes: found.map(({ ip }) => ip),
    /** The newest one that is known to be on `backup.remote`; absent without this key. */
    ...(copies.some((copy) => copy !== undefined) && {
      copiedAt: newest(copies.filter((copy) => typeof copy === 'string')) ?? null,
    }),
  };
}

const runs = (status: NodeStatus | undefined, name: string): boolean =>
  hasComponent(status, name) ||
  isStarting(status, name) ||
  (name === 'krill' && status?.runsUnlistedKrill === true);

function servicesOf(own: NodeStatus, answers: Answers, nodes: number) {
  const service = (name: string, desired: number) => {
    const starting = [...answers.values()].filter((status) => isStarting(status, name)).length;
    return {
      name,
      running: [...answers.values()].filter((status) => runs(status, name)).length,
      desired: own.stopped ? 0 : desired,
      ...(starting > 0 && { starting }),
    };
  };
  const serving = servingNames(publishes(own)).map((name) => service(name, nodes));
  return own.origins ? serving : [service('krill', 1), ...serving];
}

/** The nodes do not serve a third party's repository. */
const publishes = ({ mode }: NodeStatus): boolean => mode !== 'third-party';

const urisOf = (settings: UriSettings, own: NodeStatus) => ({
  ui: own.origins ? null : `https://${settings.domains.krill}/`,
  api: own.origins ? null : `https://${settings.domains.krill}/api/v1/`,
  rrdp: publishes(own) ? notificationUri(settings) : null,
  rsync: publishes(own) ? repositoryUris(settings).rsync : null,
});
