import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Fault,
  type HeldUpdate,
  isFresh,
  krillPortOf,
  krillUid,
  type NodeStatus,
  parseServedRanges,
} from '@krillmanager/core';
import { listenerUids, readHeldUpdate, readRsyncVersion, within } from '@krillmanager/host';
import {
  readCaReport,
  readKrillRefusal,
  readKrillStart,
  readKrillTroubles,
} from '@krillmanager/machine/krill/supervisor-reports';
import type { Machine } from '@krillmanager/machine/machine';
import { failureOf, isStuck, type Tick } from '../reconcile/loop.ts';
import { nodeListAge } from '../reconcile/node-list-age.ts';
import { servingSinceMsOf } from './history.ts';
import { nodeStatus } from './node-status.ts';
import { hasServices, readSyncHealth, type ServingWatch } from './serving-watch.ts';
import type { StatusSources } from './status-sources.ts';

/** What the agent already knows. */
interface AgentFindings
  extends Pick<
    StatusSources,
    | 'release'
    | 'doing'
    | 'storage'
    | 'foreign'
    | 'renewAtMs'
    | 'copyCount'
    | 'swarmDrained'
    | 'fields'
  > {
  readonly tick: Tick;
  /** What the agents add to krillsync's report of a held update. */
  readonly hold: Partial<HeldUpdate>;
  readonly serving: ServingWatch;
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
}

/** The agent's own findings, and the current answers of Docker, NGINX, rsyncd and Krill. */
export async function statusNow(machine: Machine, findings: AgentFindings): Promise<NodeStatus> {
  const { view } = findings.tick;
  const serves = hasServices(view);
  const isVolumeUsable = view.mount.mounted && view.mount.answering;
  const now = machine.clock.now();
  const [serving, krillRefusal, krillStart, troubles, caReport, ...rest] = await Promise.all([
    findings.serving.poll(view),
    readKrillRefusal(now),
    readKrillStart(now),
    readKrillTroubles(now),
    readCaReport(now),
    serves ? readHeldUpdate() : null,
    allContainers(machine),
    isVolumeUsable ? machine.mount.connectedBricks() : undefined,
    serves ? readRsyncVersion() : null,
    // A disk that fails may never answer.
    Promise.race([machine.brick.report(), sleep(dockerTimeoutMs, undefined, { ref: false })]),
    leadsSwarm(machine, view),
    readSyncHealth(),
  ]);
  const [held, containers, copies, rsync, brick, isLeader, syncHealth] = rest;
  // Docker does not answer, so it lists no Krill. But a process of Krill's user may listen on Krill's port.
  const isUnlisted = containers === null && serving.krillAnswers && (await listensAsKrill(view));
  const status = nodeStatus({
    ...findings,
    faults: [...findings.faults, ...troubles.faults, ...caReport.faults],
    notes: [...findings.notes, ...troubles.notes, ...caReport.notes],
    stuck: isStuck(findings.tick),
    failure: failureOf(findings.tick),
    view: { ...view, containers },
    ...serving,
    hostname: hostname(),
    rsync,
    krillRefusal,
    krillStart,
    held: held && { ...held, ...findings.hold },
    copies,
    // A removed brick stays on its disk.
    brick: findings.storage === 'client' ? null : brick,
  });
  const { ca, publishers } = caReport;
  return {
    ...status,
    ...parseServedRanges(syncHealth),
    servingSinceMs: servingSinceMsOf(status, syncHealth),
    ...(containers !== null && { leadsSwarm: isLeader }),
    ...(isUnlisted && { runsUnlistedKrill: true }),
    ...(ca && { ca }),
    ...(publishers !== undefined && { publishers }),
    ...(troubles.damage !== undefined && { krillDamage: troubles.damage }),
    ...nodeListAge(view, machine.clock.now()),
  };
}

/** If Docker hangs, the status must report that in time, not wait for it. */
const dockerTimeoutMs = 4000;

/** The serving stack and the containers that Swarm runs here; null if Docker does not answer. */
function allContainers({ containers }: Machine): Promise<Tick['view']['containers']> {
  const lists = Promise.all([containers.list(), containers.singletons()]);
  const containerList = lists.then(
    (both) => both.flat(),
    () => null,
  );
  return Promise.race([containerList, sleep(dockerTimeoutMs, null, { ref: false })]);
}

/** Each status request wakes the loop, so the view is this recent while a client polls. */
const recentViewMs = 2000;

/** Whether this node leads the Swarm. Docker is asked if the view is old, because the loop stalls in an election. */
async function leadsSwarm({ swarm, clock }: Machine, view: Tick['view']): Promise<boolean> {
  if (view.swarm?.manager === false) return false;
  if (view.swarm?.problem === null && isFresh(clock.now() - view.nowMs, recentViewMs))
    return view.swarm.leader;
  // A follower that does not reach its leader would delay each status.
  const timeoutMs = view.swarm?.leader ? dockerTimeoutMs : dockerTimeoutMs / 8;
  return (await within(timeoutMs, swarm.membership()).catch(() => null))?.leader === true;
}

const listensAsKrill = async ({ localState: { settings } }: Tick['view']): Promise<boolean> =>
  settings !== null && (await listenerUids(krillPortOf(settings))).includes(krillUid);
