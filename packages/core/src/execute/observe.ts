/**
 * Reads the current state of the cluster, as the input of the planner. It changes nothing.
 *
 * Terms:
 * - Facts: an agent's report about its server (addresses, daemons, disks, cluster id).
 * - Status: an agent's report about the health of its node and its services.
 * - Contents: the cluster's records on the shared GlusterFS volume.
 * - Recorded node: a node that those records list.
 * - Leaving node: a node that is recorded or in the storage pool, but no longer configured.
 *
 * Invariant: what cannot be read is marked as unknown, so that no plan takes it for missing. A
 * local daemon that does not answer is null in this server's facts, an unreadable volume has null
 * contents, and an unreachable node has no facts. Unauthenticated facts are accepted only from
 * servers that are outside this cluster.
 */

import { answersOf } from '../model/answers-of.ts';
import type { Observed, ObservedFinish, VolumeContents } from '../model/cluster.ts';
import { type Ip, isIp, parseIp } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import { Secret } from '../model/secret.ts';
import { UserError } from '../model/user-error.ts';
import { onVolume, paths, volumeName } from '../paths.ts';
import { leavingNodes } from '../plan/plan-members.ts';
import { recruitText } from '../plan/steps/join.ts';
import { isKrillCertified, readKrillState } from '../plan/steps/krill.ts';
import { agentUnit, timeoutsMs } from '../policy.ts';
import type { Ports } from '../ports/ports.ts';
import type { VolumeState } from '../ports/storage-pool.ts';
import { inNoSwarm, type SwarmMembership } from '../ports/swarm.ts';
import { readReplaced } from '../records/applied-configuration.ts';
import { readRecord, readSettings } from '../records/read-record.ts';
import { readReissued } from '../records/reissue-records.ts';
import {
  acmeAccountSchema,
  clusterSchema,
  memberSchema,
  restoreSchema,
  servingSchema,
  trustSchema,
} from '../records/stored-records.ts';
import { acceptFromOutsider } from './enrolment-facts.ts';
import { lacksQuorum } from './readable-volume.ts';

const agentRetryMs = 1000;
const glusterdRetryMs = 5000;

export interface Observation {
  readonly ports: Ports;
  readonly self: Ip;
  readonly nodes: readonly Ip[];
  readonly joinSecret?: Secret;
  /** Servers that are gone for good. Neither they nor a leader of the Swarm are waited for. */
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

export async function observe(observation: Observation): Promise<Observed> {
  const { ports, self, nodes, joinSecret, lost, ownFacts: readOwnFacts } = observation;
  const { swarm, pool, units, names, clock } = ports;
  const isRecovery = lost !== undefined;
  // If Docker or glusterd is down, the other findings are still reported in the same run.
  const [swarmMembership, glusterState, volumeState, ownFacts, agentEnabled, namedNodes] =
    await Promise.all([
      swarm.membership(lost && leaderlessTimeoutMs).catch(() => null),
      Promise.all([pool.peers(), pool.volume(volumeName)]).catch(() => null),
      // The volume counts as not mounted if a read fails during a recovery, or for lack of quorum. An
      // incomplete brick may leave single files without a quorum.
      readVolumeIfMounted(ports, nodes).catch((error: unknown) => {
        if (!isRecovery && !lacksQuorum(error)) throw error;
        return { mounted: false, contents: null };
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
  const isManager = initialMembership.state === 'active' && initialMembership.manager;
  // Queries wait for a Swarm leader. During a recovery, there may never be one.
  const canQuerySwarm = isManager && (!isRecovery || initialMembership.problem === null);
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
  const reusedAddresses = leaving.filter((ip) =>
    isAddressReused(ip, replies, { nodes, recordedNodes }),
  );
  // Read after the facts, or a node that joins in between seems to belong to another Swarm.
  const swarmNodes = canQuerySwarm ? await swarm.nodes() : [];
  // An unauthenticated reply claims that a new server has this address. That must be false while
  // the Swarm, which authenticates its nodes, still sees the recorded member as ready.
  const isImpostor = ({ ip, isUnverified }: (typeof replies)[number]): boolean =>
    isUnverified &&
    !volumeState.contents?.evicted.includes(ip) &&
    swarmNodes.some(
      ({ id, ready }) => ready && id === volumeState.contents?.members.get(ip)?.swarmNodeId,
    );
  const validReplies = replies.filter(
    (reply) => !reusedAddresses.includes(reply.ip) && !isImpostor(reply),
  );
  // Listing the nodes waits for a leader. Once there is one, the first membership is outdated.
  const hasLeaderNow = canQuerySwarm && initialMembership.problem !== null;
  const membership = hasLeaderNow ? await swarm.membership() : initialMembership;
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

async function observeFinish({ files, local, isAcmeDue }: Ports): Promise<ObservedFinish> {
  const text = await files.read(onVolume.configuration);
  return {
    configuration: text === null ? null : new Secret(text),
    replaced: await readReplaced(files),
    isRecovering: (await local.read(paths.recovery)) !== null,
    // If this cannot be read, plan an ACME order. It reports the cause without failing `init`.
    isAcmeDue: await isAcmeDue().catch(() => true),
  };
}

/** Whether the server has proved that it has the same join secret, or requires none. */
function matchesJoinSecret(facts: NodeFacts, secret: Secret | undefined, { seal }: Ports): boolean {
  const proof = facts.recruit?.proof ?? null;
  return proof === null || (secret !== undefined && seal(secret, recruitText(facts)) === proof);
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

/** Returns null if glusterd does not answer. That blocks only the removal of bricks. */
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

/**
 * Fetches the facts of the other servers, and leaves out those that do not answer. The clock skew
 * is measured when each reply arrives, so a slow node does not distort that of the others.
 */
async function fetchPeerFacts(
  nodes: readonly Ip[],
  { recordedNodes, leaving }: Record<'recordedNodes' | 'leaving', readonly Ip[]>,
  clusterId: string | undefined,
  { agents, clock }: Ports,
) {
  const fetchFacts = async (ip: Ip, timeoutMs: number | undefined) => {
    const facts = await agents.facts(ip, timeoutMs);
    if (facts !== null) return { facts, isUnverified: false };
    const plainAnswer = await agents.plainFacts(ip, timeoutMs);
    const outsiderFacts = acceptFromOutsider(plainAnswer, (id) => id !== clusterId);
    return outsiderFacts && { facts: outsiderFacts, isUnverified: true };
  };
  const requests = nodes.map(async (ip) => {
    // A leaving node gets its own timeout, and retries. If it does not answer, it is removed by
    // force, and the cluster's data stays on its disk.
    const isLeaving = leaving.includes(ip);
    const timeoutMs = isLeaving ? timeoutsMs.lastWord : undefined;
    let answer = await fetchFacts(ip, timeoutMs);
    // A member may be down. A new server must be observed, even if it is slow.
    const shouldRetry = isLeaving || !recordedNodes.includes(ip);
    for (let retries = 2; retries > 0 && answer === null && shouldRetry; retries -= 1) {
      // The agent may be starting.
      if (isLeaving) await clock.sleep(agentRetryMs);
      answer = await fetchFacts(ip, timeoutMs);
    }
    return answer === null ? [] : [{ ip, ...answer, skewMs: answer.facts.clockMs - clock.now() }];
  });
  return (await Promise.all(requests)).flat();
}

/**
 * Whether another configured server, a member or a new one, has taken over the address of a leaving
 * node. That server must not be evicted in its place.
 */
function isAddressReused(
  ip: Ip,
  replies: Awaited<ReturnType<typeof fetchPeerFacts>>,
  { nodes, recordedNodes }: Record<'nodes' | 'recordedNodes', readonly Ip[]>,
): boolean {
  const facts = replies.find((reply) => reply.ip === ip)?.facts;
  if (facts === undefined) return false;
  const configuredAddresses = nodes.filter((node) => facts.addresses.includes(node));
  return configuredAddresses.some((node) => recordedNodes.includes(node) || facts.cluster === null);
}

async function readVolumeContents(ports: Ports, nodes: readonly Ip[]): Promise<VolumeContents> {
  const { files, certificates } = ports;
  const settings = await readSettings(files);
  const certificate = await files.read(onVolume.certificate);
  // Includes nodes that are no longer configured, because a removal may have been interrupted.
  const nodesWithRecords = (await files.list(onVolume.nodes)).filter(isIp).map(parseIp);
  const allNodes = [...new Set([...nodes, ...nodesWithRecords])];
  const token = await files.read(onVolume.krillToken);
  const secrets = await files.read(onVolume.krillSecrets);
  const account = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  const servingSpecs = await answersOf(nodes, (ip) =>
    readRecord(files, onVolume.wanted(ip), servingSchema),
  );
  return {
    cluster: await readRecord(files, onVolume.cluster, clusterSchema),
    settings,
    members: await answersOf(allNodes, (ip) =>
      readRecord(files, onVolume.member(ip), memberSchema),
    ),
    wanted: new Map([...servingSpecs].map(([ip, { hash }]) => [ip, hash])),
    evicted: [...(await answersOf(allNodes, (ip) => files.read(onVolume.evicted(ip)))).keys()],
    // Includes the partial file of an interrupted write, because it may hold a token.
    joinOpen: (await files.list(onVolume.join)).length > 0,
    trust: await readRecord(files, onVolume.storageTrust, trustSchema),
    // A damaged record must not stop a restore, which writes another one.
    restore: await readRecord(files, onVolume.restore, restoreSchema).catch(() => null),
    reissued: await readReissued(files),
    releases: await files.list(onVolume.releases),
    certificate:
      certificate === null
        ? null
        : { pem: certificate, ...(await certificates.inspect(certificate)) },
    acmeFiles: account && { authority: account.authority, eabKey: account.eabKey },
    krill: {
      // Krill's first start uses up this permit, and writes the state. If the state were read
      // first, both could seem absent, and the plan would permit a second initialisation.
      permit: (await files.read(onVolume.krillPermit)) !== null,
      state: await readKrillState(ports),
      // Data restored from another cluster contains that cluster's certificate.
      prepared:
        (await files.read(onVolume.krillSentinel)) !== null &&
        (await files.read(onVolume.krillSettings)) !== null &&
        (await isKrillCertified(ports)),
      token: token?.trim() ? new Secret(token.trim()) : null,
    },
    krillSecrets: secrets === null ? null : new Secret(secrets),
    hasFormerKrill: (await files.read(onVolume.krillFormer)) !== null,
    tried: await answersOf(nodes, (ip) => files.read(onVolume.tried(ip))),
  };
}
