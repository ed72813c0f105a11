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
import { lacksQuorum } from './readable-volume.ts';

const askAgainMs = 1000;
const askGlusterdAgainMs = 5000;

export interface Observation {
  readonly ports: Ports;
  readonly self: Ip;
  readonly nodes: readonly Ip[];
  readonly joinSecret?: Secret;
  /** Servers that are gone for good. Neither they nor a leader of the Swarm are waited for. */
  readonly lost?: readonly Ip[];
  readonly finishes?: true;
  /** A node's agent that does not answer is asked again for a while. */
  readonly asksAgents?: true;
  /** This machine's facts, read without its agent. */
  readonly ownFacts: () => Promise<NodeFacts>;
}

/** A manager that has just lost its quorum is silent for about 20 s. */
const leaderlessMs = 30_000;

/** Observes everything that the planner needs; changes nothing. */
export async function observe(observation: Observation): Promise<Observed> {
  const { ports, self, nodes, joinSecret, lost, ownFacts } = observation;
  const { swarm, pool, units, names, clock } = ports;
  // If Docker or glusterd is down, the other findings are still reported in the same run.
  const [belonging, stored, seen, found, agentEnabled, named] = await Promise.all([
    swarm.membership(lost && leaderlessMs).catch(() => null),
    Promise.all([pool.peers(), pool.volume(volumeName)]).catch(() => null),
    // A copy that is not complete may leave some files without a quorum.
    lookIfMounted(ports, nodes).catch((error: unknown) => {
      if (lost === undefined && !lacksQuorum(error)) throw error;
      return { mounted: false, contents: null };
    }),
    ownFacts(),
    units.isActive(agentUnit),
    names.named(),
  ]);
  const before = belonging ?? unknownMembership;
  const [peers, volume] = stored ?? [[], null];
  // A daemon may recover between two questions. The plan must not rely on half an answer.
  const facts: NodeFacts = {
    ...found,
    ...(belonging === null && { docker: null }),
    ...(stored === null && { gluster: null }),
  };
  const isLed = lost === undefined || before.problem === null;
  const manager = before.state === 'active' && before.manager && isLed;
  const known = presentNodes(seen.contents);
  const leaving = leavingNodes({ contents: seen.contents, peers }, { nodes });
  const everybody = [...new Set([...nodes, ...known, ...leaving])];
  const others = everybody.filter((ip) => ip !== self);
  const clusterId = (seen.contents?.cluster ?? facts.cluster)?.id;
  const answers = answersOf(everybody, (ip) => statusOf(ip, observation));
  // An agent that answers late would have a status but no facts, and escape their checks.
  if (observation.asksAgents) await answers;
  const [met, status, online, services] = await Promise.all([
    meet(others, { known, leaving: leaving.filter((ip) => !lost?.includes(ip)) }, clusterId, ports),
    answers,
    // A removal is refused without this answer.
    onlineBricks(volume, ports, leaving.length > 0 && lost === undefined ? 3 : 1),
    manager ? swarm.services().catch(explainWithout(before)) : [],
  ]);
  const strangers = leaving.filter((ip) => isAnothers(ip, met, { nodes, known }));
  // Read after the facts, or a node that joins in between seems to belong to another Swarm.
  const swarmNodes = manager ? await swarm.nodes() : [];
  // The Swarm authenticates its nodes. While it hears the old server, no new one has that address.
  const isImpostor = ({ ip, isPlain }: (typeof met)[number]): boolean =>
    isPlain &&
    !seen.contents?.evicted.includes(ip) &&
    swarmNodes.some(({ id, ready }) => ready && id === seen.contents?.members.get(ip)?.swarmNodeId);
  const present = met.filter((each) => !strangers.includes(each.ip) && !isImpostor(each));
  // Listing the nodes waits for a leader. Once there is one, the first membership is outdated.
  const hasLeaderNow = manager && before.problem !== null;
  const membership = hasLeaderNow ? await swarm.membership() : before;
  return {
    self,
    nowMs: clock.now(),
    facts: new Map([[self, facts], ...present.map((each) => [each.ip, each.facts] as const)]),
    skewMs: new Map(present.map(({ ip, skewMs }) => [ip, skewMs])),
    status: new Map([...status].filter(([ip]) => !strangers.includes(ip))),
    wrongSecret: present
      .filter((each) => !isTrusted(each.facts, joinSecret, ports))
      .map(({ ip }) => ip),
    agentEnabled,
    named,
    swarm: membership,
    swarmNodes,
    services,
    trust: await ports.storageTls.trust(),
    peers,
    volume,
    online,
    ...seen,
    ...(observation.finishes && seen.contents && { finish: await observeFinish(ports) }),
  };
}

async function statusOf(ip: Ip, { ports: { agents, clock }, nodes, asksAgents }: Observation) {
  const isNeeded = asksAgents && nodes.includes(ip);
  const endMs = clock.now() + timeoutsMs.agentAnswer;
  for (;;) {
    const status = await agents.status(ip);
    if (status !== null || !isNeeded || clock.now() >= endMs) return status;
    await clock.sleep(askAgainMs);
  }
}

async function observeFinish({ files, local, isAcmeDue }: Ports): Promise<ObservedFinish> {
  const text = await files.read(onVolume.configuration);
  return {
    configuration: text === null ? null : new Secret(text),
    replaced: await readReplaced(files),
    isRecovering: (await local.read(paths.recovery)) !== null,
    // The order then reports what is wrong, without failing `init`.
    isAcmeDue: await isAcmeDue().catch(() => true),
  };
}

/** Whether the server accepts this secret, or needs none. */
function isTrusted(facts: NodeFacts, secret: Secret | undefined, { seal }: Ports): boolean {
  const proof = facts.recruit?.proof ?? null;
  return proof === null || (secret !== undefined && seal(secret, recruitText(facts)) === proof);
}

/** Docker has waited in vain for a leader. @throws UserError with the way out */
const explainWithout =
  ({ problem }: SwarmMembership) =>
  (cause: unknown): never => {
    if (problem === null) throw cause;
    throw new UserError(`the Docker Swarm does not answer: ${problem}`, {
      hint: 'start the managers that are down; if they are lost for good, run "krillmanager recover"',
      cause,
    });
  };

const unknownMembership: SwarmMembership = { ...inNoSwarm, problem: 'Docker does not answer' };

async function lookIfMounted(
  ports: Ports,
  nodes: readonly Ip[],
): Promise<Pick<Observed, 'mounted' | 'contents'>> {
  const { mounted, answering } = await ports.mount.state();
  const readable = mounted && answering;
  return { mounted: readable, contents: readable ? await look(ports, nodes) : null };
}

/** The nodes that the volume lists, whether they are still configured or not. */
const presentNodes = (contents: VolumeContents | null): readonly Ip[] => [
  ...(contents?.settings?.nodes ?? []),
  ...(contents?.members.keys() ?? []),
];

/** Null if glusterd does not answer. Then no copy is removed; everything else continues. */
async function onlineBricks(volume: VolumeState | null, { pool, clock }: Ports, attempts: number) {
  if (volume?.status !== 'started') return null;
  for (let attempt = 1; ; attempt += 1) {
    const online = await pool.onlineBricks(volume.name).catch(() => null);
    if (online !== null || attempt >= attempts) return online;
    await clock.sleep(askGlusterdAgainMs);
  }
}

/** Each clock is compared when its own node answers, because another node may answer later. */
async function meet(
  nodes: readonly Ip[],
  { known, leaving }: Record<'known' | 'leaving', readonly Ip[]>,
  clusterId: string | undefined,
  { agents, clock }: Ports,
) {
  const fetchFacts = async (ip: Ip, timeoutMs: number | undefined) => {
    const facts = await agents.facts(ip, timeoutMs);
    if (facts !== null) return { facts, isPlain: false };
    // Only a server outside this cluster lacks a certificate. It is enrolled, or refused.
    const claim = (await agents.plainFacts(ip, timeoutMs))?.unverified;
    const isOutside =
      claim !== undefined && (claim.cluster === null || claim.cluster.id !== clusterId);
    return isOutside ? { facts: claim, isPlain: true } : null;
  };
  const asked = nodes.map(async (ip) => {
    // A leaving node that does not answer is removed by force, and keeps all its cluster data.
    const leaves = leaving.includes(ip);
    const timeoutMs = leaves ? timeoutsMs.lastWord : undefined;
    let answer = await fetchFacts(ip, timeoutMs);
    // A member may be down. A new server must be observed, even if it is slow.
    const matters = leaves || !known.includes(ip);
    for (let again = 2; again > 0 && answer === null && matters; again -= 1) {
      // The agent may be starting.
      if (leaves) await clock.sleep(askAgainMs);
      answer = await fetchFacts(ip, timeoutMs);
    }
    return answer === null ? [] : [{ ip, ...answer, skewMs: answer.facts.clockMs - clock.now() }];
  });
  return (await Promise.all(asked)).flat();
}

/** Whether another server now has the leaving node's address. It must not be told to leave. */
function isAnothers(
  ip: Ip,
  met: Awaited<ReturnType<typeof meet>>,
  { nodes, known }: Record<'nodes' | 'known', readonly Ip[]>,
): boolean {
  const found = met.find((each) => each.ip === ip)?.facts;
  if (found === undefined) return false;
  const own = nodes.filter((node) => found.addresses.includes(node));
  return own.some((node) => known.includes(node) || found.cluster === null);
}

async function look(ports: Ports, nodes: readonly Ip[]): Promise<VolumeContents> {
  const { files, certificates } = ports;
  const settings = await readSettings(files);
  const certificate = await files.read(onVolume.certificate);
  // Includes nodes that are no longer configured, because a removal may have been interrupted.
  const listed = (await files.list(onVolume.nodes)).filter(isIp).map(parseIp);
  const recorded = [...new Set([...nodes, ...listed])];
  const token = await files.read(onVolume.krillToken);
  const secrets = await files.read(onVolume.krillSecrets);
  const account = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  const wanted = await answersOf(nodes, (ip) =>
    readRecord(files, onVolume.wanted(ip), servingSchema),
  );
  return {
    cluster: await readRecord(files, onVolume.cluster, clusterSchema),
    settings,
    members: await answersOf(recorded, (ip) =>
      readRecord(files, onVolume.member(ip), memberSchema),
    ),
    wanted: new Map([...wanted].map(([ip, { hash }]) => [ip, hash])),
    evicted: [...(await answersOf(recorded, (ip) => files.read(onVolume.evicted(ip)))).keys()],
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
      // Read before the state, or a permit that is used in between looks as if never given.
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
