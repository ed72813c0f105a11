import { join } from 'node:path';
import {
  agentReports,
  krillLockFiles,
  krillWaiting,
  paths,
  supervisorReports,
} from '@krillmanager/core';

/** The paths inside Krill's container. Tests put another root before them. */
export function krillPathsBelow(root: string) {
  const krill = join(root, 'var/krill');
  const guard = join(krill, 'guard');
  return {
    krill,
    data: join(krill, 'data'),
    locks: krillLockFiles(guard),
    sentinel: join(guard, 'cluster.json'),
    settings: join(guard, 'settings.json'),
    state: join(guard, 'state.json'),
    permit: join(guard, 'permit.json'),
    token: join(guard, 'admin-token'),
    secrets: join(guard, 'secrets.toml'),
    users: join(guard, 'users.json'),
    /** The previous settings. They exist until Krill has started with the new ones. */
    former: join(guard, 'former.json'),
    reissueOrder: join(guard, 'reissue-order.json'),
    reissue: join(guard, 'reissue.json'),
    /** Exists between the two calls that repair a child. */
    childRepair: join(guard, 'child-repair.json'),
    /** Exists while the deltas of a session may have objects that validators refuse. */
    refusedDeltas: join(guard, 'refused-deltas.json'),
    publisherList: join(guard, 'publishers.json'),
    /** Copies of the publishers' objects that were removed, because validators refuse them. */
    removed: join(krill, 'removed'),
    trustAnchor: join(krill, 'ta'),
    childRequest: join(guard, 'child-request.xml'),
    publisherRequest: join(guard, 'publisher-request.xml'),
    configuration: join(root, 'tmp/krill.conf'),
    pid: join(root, 'tmp/krill.pid'),
    socket: join(root, 'tmp/krill.sock'),
    /** The output of one krillc call, as input for the next one. */
    exchange: join(root, 'tmp/krillc.xml'),
    /** What the agent's heartbeats show. */
    majority: join(root, 'run/krillmanager/heartbeats/majority.json'),
    clock: join(root, paths.heartbeats, agentReports.clock),
    krillSeen: join(root, paths.heartbeats, agentReports.krillSeen),
    witnesses: join(root, paths.heartbeats, agentReports.witnesses),
    served: join(root, paths.heartbeats, agentReports.served),
    pause: join(root, paths.pause),
    actions: join(root, supervisorReports.inside, supervisorReports.actions),
    blocked: join(root, paths.krillBlocked),
    /** Exists while the supervisor waits for the locks, a remedy or a busy Krill, which counts as healthy. */
    waiting: join(root, krillWaiting),
    /** Why Krill does not start, for the node's agent. */
    refusal: join(root, supervisorReports.inside, supervisorReports.refusal),
    /** The problems of a running Krill, for the node's agent. */
    troubles: join(root, supervisorReports.inside, supervisorReports.troubles),
    /** What Krill's CA lacks, and the problems of its certificates, for the node's agent. */
    ca: join(root, supervisorReports.inside, supervisorReports.ca),
    /** The progress of a Krill that does not answer yet, for the node's agent. */
    start: join(root, supervisorReports.inside, supervisorReports.start),
    /** Why a running Krill does not answer, for the node's agent. */
    silence: join(root, supervisorReports.inside, supervisorReports.silence),
    /** When a hanging Krill was last replaced, for the node's agent. */
    replaced: join(root, supervisorReports.inside, supervisorReports.replaced),
    /** How often Krill has crashed here. Each supervisor on this node leaves it for the next one. */
    ends: join(root, supervisorReports.inside, 'ends.json'),
    /** The socket that serves exports of Krill's data. */
    exports: join(root, supervisorReports.inside, supervisorReports.exports),
    /** Why Krill was killed, for the node's agent. */
    killed: join(root, supervisorReports.inside, supervisorReports.killed),
    /** Whether Krill runs or is about to exit, for the node's agent. */
    phase: join(root, supervisorReports.inside, supervisorReports.phase),
    cgroup: join(root, 'sys/fs/cgroup'),
  };
}

export type KrillPaths = ReturnType<typeof krillPathsBelow>;
