import {
  type ClusterSettings,
  type ComponentStatus,
  certificateDays,
  dayMs,
  describeFault,
  isFresh,
  type NodeStatus,
  type SwarmMembership,
  type SwarmStanding,
} from '@krillmanager/core';
import { managerCountFor } from '@krillmanager/plan';
import { isDrained, selfOf } from '@krillmanager/tasks';
import { findFollowerContainer } from '../reconcile/decide/follow-peers.ts';
import { isServingContainer, runsAsSpecified } from '../reconcile/decide/next-serving.ts';
import type { View } from '../reconcile/view.ts';
import { nodeFaults } from './node-faults.ts';
import { isReached, isReady } from './readiness.ts';
import type { StatusSources } from './status-sources.ts';

export function nodeStatus(sources: StatusSources): NodeStatus {
  const { release, view, storage, copies, content, brick, copyCount, swarmDrained = [] } = sources;
  const { krillAnswers, krillRefusal, krillStart, held, doing } = sources;
  const { localState } = view;
  const parts = partsOf(view, krillAnswers);
  // Several components may report the same fault of the volume.
  const allFaults = [...nodeFaults(sources), ...(sources.faults ?? [])];
  const faults = new Map(allFaults.map((each) => [describeFault(each), each]));
  const { validUntil } = sources.ageing ?? {};
  const wantedSpecs = localState.serving?.spec.containers ?? [];
  const { stopped = false, drained = [] } = localState.settings ?? {};
  const arbiter = localState.settings?.storage?.arbiter;
  const healthy = stopped
    ? view.containers !== null && parts.every(({ name }) => !isServingContainer(name))
    : wantedSpecs.length > 0 &&
      wantedSpecs.every(
        (spec) => runsAsSpecified(spec, view) || (spec.name === 'krillsync' && followsPeers(view)),
      ) &&
      hasLoaded(view) &&
      isReached(sources);
  return {
    ip: selfOf(view),
    hostname: sources.hostname,
    release,
    cluster: localState.cluster,
    nodes: localState.settings?.nodes ?? [],
    domains: localState.settings?.domains ?? null,
    ...(localState.settings && settingsFields(localState.settings)),
    ...tlsFields(view),
    mode: localState.settings?.krill.mode ?? null,
    ...(stopped && { stopped }),
    ...(isDrained(view) && { drained: true }),
    ...(drained.length > 0 && { drainedNodes: drained }),
    // `storage` describes only the brick. If the mount does not answer, the brick may be cut off, so it counts as down.
    storage: !view.mount.answering && ['ok', 'healing'].includes(storage) ? 'down' : storage,
    ...(copies !== undefined && { copies }),
    ...(brick !== undefined && { brick }),
    ...(copyCount !== undefined && { copyCount }),
    ...(arbiter !== undefined && { arbiter }),
    swarm: swarmStanding(view.swarm),
    ...(localState.settings && {
      managersWanted: managerCountFor(localState.settings, localState.settings.nodes.length),
    }),
    ...(swarmDrained.length > 0 && { swarmDrained }),
    session: content.session,
    serial: content.serial,
    rsync: sources.rsync,
    servingSinceMs: view.nowMs,
    ...(validUntil !== undefined && { validUntil }),
    serving: { hash: localState.serving?.hash ?? null, healthy, ready: isReady(sources) },
    parts,
    ...(krillRefusal !== null && { krillRefusal }),
    ...(krillStart !== undefined && { krillStart }),
    ...(held !== null && { held }),
    ...(localState.settings?.tls?.mode === 'private' && { privateTls: true }),
    ...certificateOf(sources),
    problems: [...faults.keys()],
    faults: [...faults.values()],
    ...notesOf(sources),
    doing,
    ...sources.fields,
  };
}

/** Empty if GlusterFS uses the operator's own certificates. */
const tlsFields = ({ storageTls, localState: { settings } }: View): Partial<NodeStatus> =>
  storageTls === null || settings?.publication ? {} : { storageTls: storageTls.isOn };

const settingsFields = (settings: ClusterSettings): Partial<NodeStatus> => ({
  // Its optional keys may be undefined, which JSON leaves out.
  uris: settings.uris as NonNullable<NodeStatus['uris']>,
  ...(settings.publication && { origins: [settings.publication.origin].flat() }),
});

function certificateOf({
  content: { certificate },
  view,
  renewAtMs = null,
}: StatusSources): Pick<NodeStatus, 'certificate'> {
  if (!certificate) return {};
  const mode = view.localState.settings?.tls.mode;
  // The cluster's own TLS CA renews a certificate when a third of its lifetime is left.
  const privateRenewalMs = Date.parse(certificate.notAfter) - (certificateDays.server / 3) * dayMs;
  const atMs = mode === 'private' ? privateRenewalMs : mode === 'acme' ? renewAtMs : null;
  const renewAt = atMs === null ? null : new Date(atMs).toISOString();
  return { certificate: { ...certificate, renewAt } };
}

export const drainedNote =
  'drained: load balancers send no clients here, until "krillmanager undrain"';

/** Notes for the operator that are not problems. */
function notesOf({ notes = [], ageing, view }: StatusSources): Pick<NodeStatus, 'notes'> {
  if (view.localState.settings?.stopped === true) return {};
  const allNotes = [
    isDrained(view) ? drainedNote : null,
    followsPeers(view) ? 'without the volume, this node follows the peers that have it' : null,
    ...[...notes, ageing?.endsSoon, ageing?.partlyExpired, ageing?.skipped],
  ].filter((note) => note != null);
  return allNotes.length === 0 ? {} : { notes: allNotes };
}

const followsPeers = (view: View): boolean => findFollowerContainer(view)?.running === true;

/** Whether NGINX has loaded the current files. */
const hasLoaded = ({ localState, files }: View): boolean => localState.loaded === files.hash;

/** In a crash loop, each run lasts some seconds. Docker, too, counts a start as good after this time. */
const crashLoopRunMs = 10_000;

function partsOf({ containers, nowMs }: View, krillAnswers: boolean): readonly ComponentStatus[] {
  return (containers ?? []).map(({ name, id, running, health, startedAtMs, restarts }) => {
    const isNew = name !== 'krill' && isFresh(nowMs - startedAtMs, crashLoopRunMs);
    const works = running && (name === 'krill' ? krillAnswers : health !== 'unhealthy');
    return {
      name,
      id,
      running,
      healthy: works && !isNew,
      ...(works && isNew && restarts === 0 && { starting: true }),
      ...(startedAtMs > 0 && { startedAt: new Date(startedAtMs).toISOString() }),
    };
  });
}

function swarmStanding(swarm: SwarmMembership | null): SwarmStanding {
  if (swarm === null) return 'down';
  if (swarm.state === 'inactive') return 'absent';
  if (swarm.state !== 'active') return 'down';
  return swarm.manager ? 'manager' : 'worker';
}
