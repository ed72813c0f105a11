import {
  type ContainerSpec,
  certificateDays,
  describeHeldUpdate,
  describeRefusal,
  type HeldUpdate,
  type Ip,
  type KrillRefusal,
  type NodeStatus,
  type PartStatus,
  type StorageHealth,
  type SwarmMembership,
  type SwarmStanding,
  specHash,
} from '@krillmanager/core';
import { describeAction } from './action.ts';
import { describeFailure } from './attempts.ts';
import { outlivedText } from './next-action.ts';
import { isStack } from './next-serving.ts';
import type { Ageing } from './read-ageing.ts';
import type { ServedContent } from './served-content.ts';
import { isDrained, ownAddress, type View } from './view.ts';

export interface StatusSources {
  readonly release: string;
  readonly view: View;
  readonly storage: StorageHealth;
  readonly copies?: readonly string[] | undefined;
  readonly content: ServedContent;
  /** When the agents renew a public authority's certificate, milliseconds since the epoch. */
  readonly renewAtMs?: number | null;
  readonly krillAnswers: boolean;
  readonly held: HeldUpdate | null;
  /** Absent if nothing is served. */
  readonly ageing?: Ageing | undefined;
  readonly krillRefusal: KrillRefusal | null;
  readonly krillStart?: string | undefined;
  readonly doing: string;
  /** The current action fails or is refused. */
  readonly stuck?: boolean;
  /** Most nodes of its list are in another cluster, so it serves outdated content. */
  readonly foreign?: boolean;
  /** Problems that other parts of the agent found. */
  readonly problems?: readonly string[];
  readonly notes?: readonly string[];
}

export function nodeStatus(sources: StatusSources): NodeStatus {
  const { release, view, storage, copies, content } = sources;
  const { krillAnswers, krillRefusal, krillStart, held, doing } = sources;
  const { memory } = view;
  const parts = partsOf(view, krillAnswers);
  const problems = [...new Set([...problemsOf(sources), ...(sources.problems ?? [])])];
  const wanted = memory.serving?.spec.containers ?? [];
  const { stopped = false, drained = [] } = memory.settings ?? {};
  const healthy = stopped
    ? view.containers !== null && parts.every(({ name }) => !isStack(name))
    : wanted.length > 0 &&
      wanted.every((spec) => runsAs(spec, view)) &&
      hasLoaded(view) &&
      isReached(sources);
  return {
    ip: selfOf(view),
    release,
    cluster: memory.cluster,
    nodes: memory.settings?.nodes ?? [],
    domains: memory.settings?.domains ?? null,
    mode: memory.settings?.krill.mode ?? null,
    ...(stopped && { stopped }),
    ...(isDrained(view) && { drained: true }),
    ...(drained.length > 0 && { drainedNodes: drained }),
    storage,
    ...(copies !== undefined && { copies }),
    swarm: swarmStanding(view.swarm),
    session: content.session,
    serial: content.serial,
    serving: { hash: memory.serving?.hash ?? null, healthy, ready: isReady(sources) },
    parts,
    ...(krillRefusal !== null && { krillRefusal }),
    ...(krillStart !== undefined && { krillStart }),
    ...(held !== null && { held }),
    ...(memory.settings?.tls?.mode === 'private' && { privateTls: true }),
    ...certificateOf(sources),
    problems,
    ...notesOf(sources),
    doing,
  };
}

function certificateOf({
  content: { certificate },
  view,
  renewAtMs = null,
}: StatusSources): Pick<NodeStatus, 'certificate'> {
  if (!certificate) return {};
  const mode = view.memory.settings?.tls.mode;
  const dueMs = Date.parse(certificate.notAfter) - (certificateDays.server / 3) * 86_400_000;
  const atMs = mode === 'private' ? dueMs : renewAtMs;
  const renewAt = atMs === null ? null : new Date(atMs).toISOString();
  return { certificate: { ...certificate, renewAt } };
}

export const drainedNote =
  'drained: load balancers send no clients here, until "krillmanager undrain"';

/** Notes for the operator that are not problems. */
function notesOf({ notes = [], ageing, view }: StatusSources): Pick<NodeStatus, 'notes'> {
  if (view.memory.settings?.stopped === true) return {};
  const all = [
    isDrained(view) ? drainedNote : null,
    ...[...notes, ageing?.endsSoon, ageing?.partlyExpired],
  ].filter((note) => note != null);
  return all.length === 0 ? {} : { notes: all };
}

/** An old container that still runs does not count. */
const runsAs = (spec: ContainerSpec, { containers }: View): boolean =>
  (containers ?? []).some(
    (found) => found.name === spec.name && found.running && found.specHash === specHash(spec),
  );

/** Whether NGINX uses the present files, and not those before them. */
const hasLoaded = ({ memory, files }: View): boolean => memory.loaded === files.hash;

const isReached = ({ content }: StatusSources): boolean =>
  content.httpProblem === null && content.rsyncProblem === null;

/** Old content is better than none, as long as some of it is valid. */
const isReady = (sources: StatusSources): boolean =>
  isReached(sources) && sources.foreign !== true && (sources.ageing?.expired ?? null) === null;

const selfOf = ({ memory, addresses }: View): Ip | null =>
  ownAddress(memory.settings?.nodes ?? [], addresses);

function partsOf({ containers }: View, krillAnswers: boolean): readonly PartStatus[] {
  return (containers ?? []).map(({ name, id, running, health, startedAtMs }) => ({
    name,
    id,
    running,
    healthy: name === 'krill' ? running && krillAnswers : running && health !== 'unhealthy',
    ...(startedAtMs > 0 && { startedAt: new Date(startedAtMs).toISOString() }),
  }));
}

function swarmStanding(swarm: SwarmMembership | null): SwarmStanding {
  if (swarm === null) return 'down';
  if (swarm.state === 'inactive') return 'absent';
  if (swarm.state !== 'active') return 'down';
  return swarm.manager ? 'manager' : 'worker';
}

function heldText(held: HeldUpdate): string {
  const end = held.endsAt === undefined ? '' : `; it is published by itself at ${held.endsAt}`;
  return `an update is held: ${describeHeldUpdate(held)}${end}; if Krill is right, run "krillmanager accept"`;
}

/** While other actions have their turn, the failure is known from before. */
function imagesText({ view: { missingImages, tried }, doing }: StatusSources): string {
  const loading = describeAction({ do: 'loadImages', missing: missingImages });
  const failure = tried.failed.find(({ what }) => what === loading);
  const why = failure === undefined ? doing : describeFailure(failure);
  return `services that need ${missingImages.join(', ')} cannot run here: ${why}`;
}

const mountTodo = 'if it stays so, see "journalctl -u var-lib-krillmanager-volume.mount"';
const answerTodo =
  'if it stays so, see whether most of the servers with a copy are up and reach each other';

function contentProblems({ content, held, ageing }: StatusSources): readonly (string | null)[] {
  const { httpProblem, certificateProblem, rsyncProblem } = content;
  const { behind = null, expired = null } = ageing ?? {};
  // If an update is held, krillsync is behind for that reason.
  const why = held === null ? behind : heldText(held);
  return [httpProblem, certificateProblem, rsyncProblem, why, expired];
}

/** Problems of members only. A joining node reports its progress in `doing`. */
function problemsOf(sources: StatusSources): readonly string[] {
  const { view, storage, krillRefusal, doing, stuck = false } = sources;
  const { memory, containers, swarm, mount, volumeProblem, missingImages } = view;
  if (memory.outlived) return [outlivedText];
  const refused = krillRefusal === null ? [] : [describeRefusal(krillRefusal)];
  if (memory.serving === null) return refused;
  const stopped = memory.settings?.stopped === true;
  const found: (string | null)[] = [...refused, ...(stopped ? [] : contentProblems(sources))];
  if (containers === null) found.push('Docker does not answer');
  if (missingImages.length > 0) found.push(imagesText(sources));
  if (!mount.mounted) found.push(`the volume is not mounted, ${doing}; ${mountTodo}`);
  else if (!mount.answering) found.push(`the volume does not answer; ${answerTodo}`);
  else if (mount.holds !== undefined) {
    found.push(
      `${mount.holds} was killed, but does not end because the volume blocks it, ${doing}`,
    );
  } else if (volumeProblem !== null) found.push(`the volume: ${volumeProblem}`);
  if (storage === 'down') found.push("this node's copy of the volume is down");
  if (swarm?.problem != null) found.push(`Docker Swarm: ${swarm.problem}`);
  for (const { name, running, health, illness } of containers ?? []) {
    if (!running || health !== 'unhealthy') continue;
    found.push(illness === null ? `${name} is unhealthy` : `${name} is unhealthy: ${illness}`);
  }
  // Most failures are already reported above, with their effect on the node.
  if (stuck && !found.some((problem) => problem?.includes(doing))) found.push(doing);
  return found.filter((problem) => problem !== null);
}

/**
 * The age of this node's list of nodes. Another node that cannot see the volume needs it to decide
 * whether it is still a member. Absent if the volume did not confirm the list at the last look.
 */
export function nodesRead(
  { memory, volume }: Pick<View, 'memory' | 'volume'>,
  nowMs: number,
): Pick<NodeStatus, 'nodesReadAgoMs'> {
  const [read, told] = [volume?.settings?.nodes, memory.settings?.nodes];
  if (volume === null || read === undefined || read.join() !== told?.join()) return {};
  const nodesReadAgoMs = nowMs - volume.readAtMs;
  // If the clock was set back meanwhile, an old answer looks recent.
  return nodesReadAgoMs < 0 ? {} : { nodesReadAgoMs };
}
