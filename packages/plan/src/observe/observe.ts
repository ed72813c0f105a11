/**
 * Reads the current state of the cluster, as the input of the planner. It changes nothing.
 *
 * Terms:
 * - Facts: an agent's report about its server (addresses, daemons, disks, cluster id).
 * - Status: an agent's report about the health of its node and its services.
 * - Contents: the cluster's records on the shared GlusterFS volume.
 * - Recorded node: a node that those records list.
 * - Named node: a node that has an entry in this server's /etc/hosts.
 * - Leaving node: a node that is recorded or in the storage pool, but no longer configured.
 * - Recovery: a run of `krillmanager recover`, after servers were lost for good.
 *
 * Invariant: what cannot be read is marked as unknown, or else `observe` throws. So no plan takes
 * it for missing. A local daemon that does not answer is null in this server's facts, a volume that
 * is silent or lacks its quorum has null contents, and an unreachable node has no facts.
 * Unauthenticated facts are accepted only from servers that are outside this cluster.
 */

import {
  agentUnit,
  answersOf,
  type Ip,
  inNoSwarm,
  type NodeFacts,
  onVolume,
  type Ports,
  paths,
  readLastChange,
  Secret,
  type SwarmMembership,
  timeoutsMs,
  UserError,
  type VolumeState,
  volumeName,
} from '@krillmanager/core';
import {
  leavingNodes,
  listRecordedNodes,
  type Observed,
  type ObservedFinish,
} from '../state/observed.ts';
import { isWaitingSlave, provenSecret } from './enrolment-facts.ts';
import { agentRetryMs, fetchPeerFacts, isAddressReused, isImpostor } from './peer-facts.ts';
import { readVolumeContents } from './read-volume-contents.ts';
import { lacksQuorum } from './readable-volume.ts';

const glusterdRetryMs = 5000;

export interface Observation {
  readonly ports: Ports;
  readonly self: Ip;
  /** The configured nodes. */
  readonly nodes: readonly Ip[];
  readonly joinSecrets?: readonly Secret[];
  /**
   * The servers that are lost for good. Unlike other leaving nodes, they get no extra time to
   * answer. Setting this field, even to an empty list, marks the run as a recovery.
   */
  readonly lost?: readonly Ip[];
  /** Also observe what the last steps of `init` need. */
  readonly observesFinish?: true;
  /** Retry until the agent of each configured node but these answers, or the timeout passes. */
  readonly needsAgentsExcept?: readonly Ip[];
  /** This machine's facts, read without its agent. */
  readonly ownFacts: () => Promise<NodeFacts>;
}

/** Docker does not answer for about 20 s on a manager that has just lost its quorum. */
const leaderlessTimeoutMs = 30_000;

export async function observe(observation: Observation): Promise<Observed> {
  const { ports, self, observesFinish } = observation;
  const local = await observeLocally(observation);
  const nodeGroups = groupNodes(local, observation);
  const answers = await askCluster(nodeGroups, local, observation);
  // Read after the agents' facts, or a node that joins in between seems to belong to another Swarm.
  const { swarm, swarmNodes } = await observeSwarm(local, observation);
  const genuineAnswers = dropWrongServers(answers, nodeGroups, {
    contents: local.contents,
    swarmNodes,
  });
  return {
    self,
    nowMs: ports.clock.now(),
    facts: new Map([
      [self, local.facts],
      ...genuineAnswers.replies.map(({ ip, facts }) => [ip, facts] as const),
    ]),
    skewMs: new Map(genuineAnswers.replies.map(({ ip, skewMs }) => [ip, skewMs])),
    status: genuineAnswers.status,
    joinSecrets: new Map(
      genuineAnswers.replies.flatMap(({ ip, facts }) => {
        const secret = provenSecret(facts, observation.joinSecrets ?? [], ports.seal);
        return secret ? [[ip, secret] as const] : [];
      }),
    ),
    leavingBackups: await answersOf(
      nodeGroups.leaving.filter((ip) => genuineAnswers.status.has(ip)),
      async (ip) => (await ports.backups.listOn(ip).catch(() => null))?.automatic ?? null,
    ),
    agentEnabled: local.agentEnabled,
    named: local.namedNodes,
    swarm,
    swarmNodes,
    services: answers.services,
    // The TLS certificates that this server's GlusterFS accepts.
    trust: await ports.storageTls.trust(),
    peers: local.peers,
    volume: local.volume,
    online: answers.onlineBricks,
    mounted: local.mounted,
    contents: local.contents,
    ...(observesFinish && local.contents && { finish: await observeFinish(ports) }),
  };
}

const isRecovery = ({ lost }: Observation): boolean => lost !== undefined;

type LocalState = Awaited<ReturnType<typeof observeLocally>>;

/** Reads what this server knows without asking other agents. */
async function observeLocally(observation: Observation) {
  const { swarm, pool, units, names } = observation.ports;
  // If Docker or glusterd is down, the other findings are still reported in the same run.
  const [membership, poolState, mountState, ownFacts, agentEnabled, namedNodes] = await Promise.all(
    [
      swarm.membership(isRecovery(observation) ? leaderlessTimeoutMs : undefined).catch(() => null),
      Promise.all([pool.peers(), pool.volume(volumeName)]).catch(() => null),
      readVolumeIfMounted(observation),
      observation.ownFacts(),
      units.isActive(agentUnit),
      names.named(),
    ],
  );
  const [peers, volume] = poolState ?? [[], null];
  // A daemon that failed a query above counts as down, even if it answered for `ownFacts`.
  // Otherwise the plan would take the empty defaults for its real state.
  const facts: NodeFacts = {
    ...ownFacts,
    ...(membership === null && { docker: null }),
    ...(poolState === null && { gluster: null }),
  };
  return {
    facts,
    membership: membership ?? unknownMembership,
    peers,
    volume,
    ...mountState,
    agentEnabled,
    namedNodes,
  };
}

type NodeGroups = Record<'configured' | 'recorded' | 'leaving' | 'all', readonly Ip[]>;

function groupNodes({ contents, peers }: LocalState, { nodes }: Observation): NodeGroups {
  const recorded = listRecordedNodes(contents);
  const leaving = leavingNodes({ contents, peers }, { nodes });
  const all = [...new Set([...nodes, ...recorded, ...leaving])];
  return { configured: nodes, recorded, leaving, all };
}

type ClusterAnswers = Awaited<ReturnType<typeof askCluster>>;

async function askCluster(nodeGroups: NodeGroups, local: LocalState, observation: Observation) {
  const { ports } = observation;
  const statusRequests = answersOf(nodeGroups.all, (ip) => fetchStatus(ip, observation));
  // Wait for slow agents before fetching the facts. Otherwise such a node would have a status but
  // no facts, and the checks of its facts would be skipped.
  if (observation.needsAgentsExcept) await statusRequests;
  // The removal of a node is refused if the running bricks are unknown, so it is worth retrying.
  const brickAttempts = nodeGroups.leaving.length > 0 && !isRecovery(observation) ? 3 : 1;
  const [replies, status, onlineBricks, services] = await Promise.all([
    askOthersForFacts(nodeGroups, local, observation),
    statusRequests,
    fetchOnlineBricks(local.volume, ports, brickAttempts),
    canQuerySwarm(local.membership, observation)
      ? ports.swarm.services().catch(explainSwarmFailure(local.membership))
      : [],
  ]);
  return { replies, status, onlineBricks, services };
}

async function askOthersForFacts(
  { all, recorded, leaving }: NodeGroups,
  local: LocalState,
  { self, lost, ports }: Observation,
) {
  const otherNodes = all.filter((ip) => ip !== self);
  // A leaving node gets extra time to answer. That would be wasted on a lost server.
  const awaitedNodes = leaving.filter((ip) => !lost?.includes(ip));
  const clusterId = (local.contents?.cluster ?? local.facts.cluster)?.id;
  const replies = await fetchPeerFacts(
    otherNodes,
    { recordedNodes: recorded, leaving: awaitedNodes },
    clusterId,
    ports,
  );
  // A new server at the address of a lost one takes no part in the recovery.
  return replies.filter(({ ip, facts }) => !(lost?.includes(ip) && isWaitingSlave(facts)));
}

const hasLeader = ({ problem }: SwarmMembership): boolean => problem === null;

/** Queries wait for a Swarm leader. During a recovery, there may never be one. */
function canQuerySwarm(membership: SwarmMembership, observation: Observation): boolean {
  const isManager = membership.state === 'active' && membership.manager;
  return isManager && (hasLeader(membership) || !isRecovery(observation));
}

async function observeSwarm(
  { membership }: LocalState,
  observation: Observation,
): Promise<Pick<Observed, 'swarm' | 'swarmNodes'>> {
  if (!canQuerySwarm(membership, observation)) return { swarm: membership, swarmNodes: [] };
  const { ports } = observation;
  const swarmNodes = await ports.swarm.nodes();
  // That query has waited for a leader, so a membership without one is outdated.
  return { swarm: hasLeader(membership) ? membership : await ports.swarm.membership(), swarmNodes };
}

function dropWrongServers(
  { replies, status }: ClusterAnswers,
  { configured, recorded, leaving }: NodeGroups,
  knownMembers: Pick<Observed, 'contents' | 'swarmNodes'>,
) {
  // If another server has taken over a leaving node's address, it must not be evicted in its place.
  const isReused = (ip: Ip): boolean =>
    leaving.includes(ip) &&
    isAddressReused(ip, replies, { nodes: configured, recordedNodes: recorded });
  return {
    // An impostor claims, unauthenticated, the address of a member that the Swarm still sees.
    replies: replies.filter((reply) => !isReused(reply.ip) && !isImpostor(reply, knownMembers)),
    status: new Map([...status].filter(([ip]) => !isReused(ip))),
  };
}

async function fetchStatus(
  ip: Ip,
  { ports: { agents, clock }, nodes, needsAgentsExcept }: Observation,
) {
  const isRequired = needsAgentsExcept?.includes(ip) === false && nodes.includes(ip);
  const deadline = clock.now() + timeoutsMs.agentAnswer;
  for (;;) {
    const status = await agents.status(ip);
    if (status !== null || !isRequired || clock.now() >= deadline) return status;
    await clock.sleep(agentRetryMs);
  }
}

/** Reads what the last steps of `init` need, such as the saved configuration file. */
async function observeFinish({ files, local, isAcmeDue }: Ports): Promise<ObservedFinish> {
  const text = await files.read(onVolume.configuration);
  return {
    configuration: text === null ? null : new Secret(text),
    lastChange: await readLastChange(files),
    isRecovering: (await local.read(paths.recovery)) !== null,
    // If this cannot be read, plan an ACME order. It reports the cause without failing `init`.
    isAcmeDue: await isAcmeDue().catch(() => true),
  };
}

/** An error handler for Swarm queries. It adds a remedy if the Swarm is known to lack a leader. */
const explainSwarmFailure =
  ({ problem }: SwarmMembership) =>
  (cause: unknown): never => {
    if (problem === null) throw cause;
    throw new UserError(`the Docker Swarm does not answer: ${problem}`, {
      hint: 'start the managers that are down; if they are lost for good or were reinstalled, run "krillmanager recover"',
      cause,
    });
  };

const unknownMembership: SwarmMembership = { ...inNoSwarm, problem: 'Docker does not answer' };

async function readVolumeIfMounted(
  observation: Observation,
): Promise<Pick<Observed, 'mounted' | 'contents'>> {
  const { ports, nodes } = observation;
  // A mount that cannot be used is reported like a missing one.
  const notMounted = { mounted: false, contents: null };
  try {
    const { mounted, answering } = await ports.mount.state();
    if (!mounted || !answering) return notMounted;
    return { mounted: true, contents: await readVolumeContents(ports, nodes) };
  } catch (error) {
    // An incomplete brick may leave single files without a quorum.
    if (isRecovery(observation) || lacksQuorum(error)) return notMounted;
    throw error;
  }
}

/** Null if no volume is started or glusterd does not answer. That blocks only brick removal. */
async function fetchOnlineBricks(
  volume: VolumeState | null,
  { pool, clock }: Ports,
  attempts: number,
) {
  if (volume?.status !== 'started') return null;
  for (let attempt = 1; ; attempt += 1) {
    const online = await pool.onlineBricks(volume.name).catch(() => null);
    if (online !== null || attempt >= attempts) return online;
    await clock.sleep(glusterdRetryMs);
  }
}
