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
 * Invariant: what cannot be read is marked as unknown, so that no plan takes it for missing. A
 * local daemon that does not answer is null in this server's facts, an unreadable volume has null
 * contents, and an unreachable node has no facts. Unauthenticated facts are accepted only from
 * servers that are outside this cluster.
 */

import { answersOf } from '../model/answers-of.ts';
import type { Observed, ObservedFinish, VolumeContents } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import { Secret } from '../model/secret.ts';
import { UserError } from '../model/user-error.ts';
import { onVolume, paths, volumeName } from '../paths.ts';
import { leavingNodes } from '../plan/plan-members.ts';
import { recruitText } from '../plan/steps/join.ts';
import { agentUnit, timeoutsMs } from '../policy.ts';
import type { Ports } from '../ports/ports.ts';
import type { VolumeState } from '../ports/storage-pool.ts';
import { inNoSwarm, type SwarmMembership } from '../ports/swarm.ts';
import { readReplaced } from '../records/applied-configuration.ts';
import { agentRetryMs, fetchPeerFacts, isAddressReused, isImpostor } from './peer-facts.ts';
import { readVolumeContents } from './read-volume-contents.ts';
import { lacksQuorum } from './readable-volume.ts';

const glusterdRetryMs = 5000;

export interface Observation {
  readonly ports: Ports;
  readonly self: Ip;
  /** The configured nodes. */
  readonly nodes: readonly Ip[];
  readonly joinSecret?: Secret;
  /** Set only in a recovery. Neither these servers nor a leader of the Swarm are waited for. */
  readonly lost?: readonly Ip[];
  /** Also observe what the last steps of `init` need. */
  readonly finishes?: true;
  /** Retry until the agent of each configured node answers, or the timeout passes. */
  readonly asksAgents?: true;
  /** This machine's facts, read without its agent. */
  readonly ownFacts: () => Promise<NodeFacts>;
}

/** Docker does not answer for about 20 s on a manager that has just lost its quorum. */
const leaderlessTimeoutMs = 30_000;

/** Reads what this server knows without asking other agents. */
async function observeLocally({ ports, nodes, lost, ownFacts: readOwnFacts }: Observation) {
  const { swarm, pool, units, names } = ports;
  const isRecovery = lost !== undefined;
  // If Docker or glusterd is down, the other findings are still reported in the same run.
  const [swarmMembership, glusterState, volumeState, ownFacts, agentEnabled, namedNodes] =
    await Promise.all([
      swarm.membership(isRecovery ? leaderlessTimeoutMs : undefined).catch(() => null),
      Promise.all([pool.peers(), pool.volume(volumeName)]).catch(() => null),
      // The volume counts as not mounted if a read fails during a recovery, or for lack of quorum.
      // An incomplete brick may leave single files without a quorum.
      readVolumeIfMounted(ports, nodes).catch((error: unknown) => {
        if (isRecovery || lacksQuorum(error)) return { mounted: false, contents: null };
        throw error;
      }),
      readOwnFacts(),
      units.isActive(agentUnit),
      names.named(),
    ]);
  const initialMembership = swarmMembership ?? unknownMembership;
  const [peers, volume] = glusterState ?? [[], null];
  // A daemon that failed a query above counts as down, even if it answered for `ownFacts`.
  // Otherwise the plan would take the empty defaults for its real state.
  const facts: NodeFacts = {
    ...ownFacts,
    ...(swarmMembership === null && { docker: null }),
    ...(glusterState === null && { gluster: null }),
  };
  return { facts, initialMembership, peers, volume, volumeState, agentEnabled, namedNodes };
}

export async function observe(observation: Observation): Promise<Observed> {
  const { ports, self, nodes, joinSecret, lost } = observation;
  const { swarm, clock } = ports;
  const { facts, initialMembership, peers, volume, volumeState, agentEnabled, namedNodes } =
    await observeLocally(observation);

  const isRecovery = lost !== undefined;
  const hadLeader = initialMembership.problem === null;
  const isManager = initialMembership.state === 'active' && initialMembership.manager;
  // Queries wait for a Swarm leader. During a recovery, there may never be one.
  const canQuerySwarm = isManager && (hadLeader || !isRecovery);

  const recordedNodes = listRecordedNodes(volumeState.contents);
  const leaving = leavingNodes({ contents: volumeState.contents, peers }, { nodes });
  const allNodes = [...new Set([...nodes, ...recordedNodes, ...leaving])];
  const otherNodes = allNodes.filter((ip) => ip !== self);
  const clusterId = (volumeState.contents?.cluster ?? facts.cluster)?.id;
  const statusRequests = answersOf(allNodes, (ip) => fetchStatus(ip, observation));
  // Wait for slow agents before fetching the facts. Otherwise such a node would have a status but
  // no facts, and the checks of its facts would be skipped.
  if (observation.asksAgents) await statusRequests;
  const survivingLeavers = leaving.filter((ip) => !lost?.includes(ip));
  // The removal of a node is refused if the running bricks are unknown, so it is worth retrying.
  const brickAttempts = leaving.length > 0 && !isRecovery ? 3 : 1;
  const [replies, status, runningBricks, services] = await Promise.all([
    fetchPeerFacts(otherNodes, { recordedNodes, leaving: survivingLeavers }, clusterId, ports),
    statusRequests,
    fetchOnlineBricks(volume, ports, brickAttempts),
    canQuerySwarm ? swarm.services().catch(explainSwarmFailure(initialMembership)) : [],
  ]);

  // If another server has taken over a leaving node's address, it must not be evicted in its place.
  const reusedAddresses = leaving.filter((ip) =>
    isAddressReused(ip, replies, { nodes, recordedNodes }),
  );
  // Read after the facts, or a node that joins in between seems to belong to another Swarm.
  const swarmNodes = canQuerySwarm ? await swarm.nodes() : [];
  // An impostor claims, unauthenticated, the address of a member that the Swarm still sees.
  const validReplies = replies.filter(
    (reply) =>
      !reusedAddresses.includes(reply.ip) &&
      !isImpostor(reply, { contents: volumeState.contents, swarmNodes }),
  );
  // Listing the nodes waits for a leader. Once there is one, the first membership is outdated.
  const hasGainedLeader = canQuerySwarm && !hadLeader;
  const membership = hasGainedLeader ? await swarm.membership() : initialMembership;
  return {
    self,
    nowMs: clock.now(),
    facts: new Map([
      [self, facts],
      ...validReplies.map((reply) => [reply.ip, reply.facts] as const),
    ]),
    skewMs: new Map(validReplies.map(({ ip, skewMs }) => [ip, skewMs])),
    status: new Map([...status].filter(([ip]) => !reusedAddresses.includes(ip))),
    wrongSecret: validReplies
      .filter((reply) => !matchesJoinSecret(reply.facts, joinSecret, ports))
      .map(({ ip }) => ip),
    agentEnabled,
    named: namedNodes,
    swarm: membership,
    swarmNodes,
    services,
    // The TLS certificates that this server's GlusterFS accepts.
    trust: await ports.storageTls.trust(),
    peers,
    volume,
    online: runningBricks,
    ...volumeState,
    ...(observation.finishes && volumeState.contents && { finish: await observeFinish(ports) }),
  };
}

async function fetchStatus(ip: Ip, { ports: { agents, clock }, nodes, asksAgents }: Observation) {
  const isRequired = asksAgents && nodes.includes(ip);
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
    // The settings that `edit` has replaced. Files on other servers may still have them.
    replaced: await readReplaced(files),
    isRecovering: (await local.read(paths.recovery)) !== null,
    // If this cannot be read, plan an ACME order. It reports the cause without failing `init`.
    isAcmeDue: await isAcmeDue().catch(() => true),
  };
}

/** Whether the server has proved that it has the same join secret, or requires none. */
function matchesJoinSecret(facts: NodeFacts, secret: Secret | undefined, { seal }: Ports): boolean {
  const proof = facts.recruit?.proof ?? null;
  const requiresSecret = proof !== null;
  if (!requiresSecret) return true;
  if (secret === undefined) return false;
  const expectedProof = seal(secret, recruitText(facts));
  return proof === expectedProof;
}

/** An error handler for Swarm queries. It adds a remedy if the Swarm is known to lack a leader. */
const explainSwarmFailure =
  ({ problem }: SwarmMembership) =>
  (cause: unknown): never => {
    if (problem === null) throw cause;
    throw new UserError(`the Docker Swarm does not answer: ${problem}`, {
      hint: 'start the managers that are down; if they are lost for good, run "krillmanager recover"',
      cause,
    });
  };

const unknownMembership: SwarmMembership = { ...inNoSwarm, problem: 'Docker does not answer' };

async function readVolumeIfMounted(
  ports: Ports,
  nodes: readonly Ip[],
): Promise<Pick<Observed, 'mounted' | 'contents'>> {
  const { mounted, answering } = await ports.mount.state();
  const isReadable = mounted && answering;
  return {
    mounted: isReadable,
    contents: isReadable ? await readVolumeContents(ports, nodes) : null,
  };
}

/** The nodes that the volume lists, whether they are still configured or not. */
const listRecordedNodes = (contents: VolumeContents | null): readonly Ip[] => [
  ...(contents?.settings?.nodes ?? []),
  ...(contents?.members.keys() ?? []),
];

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
