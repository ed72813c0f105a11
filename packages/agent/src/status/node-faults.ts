import {
  awaitsReview,
  type ContainerState,
  type Fault,
  type FaultCode,
  fault,
  formerDefaultsFault,
  heldFault,
  type Ip,
  listFormerDefaults,
  lostVolumeRecordsFault,
  noSwarmLeader,
  refusalFault,
  type SwarmMembership,
} from '@krillmanager/core';
import { selfOf, volumeFault } from '@krillmanager/tasks';
import { describeAction } from '../reconcile/action.ts';
import { describeFailure } from '../reconcile/attempts.ts';
import { nodeRemovedFault } from '../reconcile/decide/next-action.ts';
import type { StatusSources } from './status-sources.ts';

/** The faults in the agent's view of its node. A joining node reports its progress in `doing`. */
export function nodeFaults(sources: StatusSources): readonly Fault[] {
  const { view, storage, krillRefusal, doing, stuck = false } = sources;
  const { localState, containers, swarm } = view;
  if (localState.outlived) return [nodeRemovedFault];
  const refusalFaults = krillRefusal === null ? [] : [refusalFault(krillRefusal)];
  if (localState.serving === null) return refusalFaults;
  const faults = [
    view.standing.is === 'doubted' ? doubtedBy(view.standing.by) : null,
    ...refusalFaults,
    ...(localState.settings?.stopped === true ? [] : contentFaults(sources)),
    containers === null ? dockerDown : null,
    imagesFault(sources),
    mountFault(sources),
    storage === 'down' ? brickDown : null,
    localState.settings?.publication ? null : swarmFault(swarm),
    swarmDrainedFault(sources),
    ...(containers ?? []).map(healthFault),
    localState.settings
      ? formerDefaultsFault(
          listFormerDefaults(
            localState.settings,
            view.storageTls?.isUnknown ? null : view.storageTls,
          ),
        )
      : null,
  ].filter((each) => each !== null);
  // Most failures are already reported above, with their effect on the node.
  const isUnreported = stuck && !faults.some(({ what }) => what.includes(doing));
  return isUnreported ? [...faults, actionFault(sources)] : faults;
}

const doubtedBy = (ip: Ip): Fault =>
  fault(
    'node-doubted',
    `${ip} says that this server is no longer a member, but cannot be authenticated: Krill does not start here`,
    `see "krillmanager status" on another node. If it lists this server, stop what answers on port 9655 of ${ip}. Only if it does not, run "krillmanager leave --force" here`,
  );

const dockerDown = fault(
  'docker-down',
  'Docker does not answer',
  'run "systemctl status docker" and "journalctl -u docker" on this server',
);

const brickDown = fault(
  'copy-down',
  "this node's brick is down",
  'the agent starts it within a minute, unless glusterd was stopped. If its disk is new, run "krillmanager init"',
);

function swarmDrainedFault({ swarmDrained = [] }: StatusSources): Fault | null {
  if (swarmDrained.length === 0) return null;
  return fault(
    'swarm-drained',
    `Docker Swarm starts no Krill on ${swarmDrained.join(', ')}, because "docker node update" has set their availability`,
    'run "krillmanager init". For maintenance, use "krillmanager drain" instead',
  );
}

const seeLogs = (service: string): string => `see "krillmanager logs ${service}"`;

function contentFaults({ view, content, held, ageing }: StatusSources): readonly (Fault | null)[] {
  const { behind = null, expired = null } = ageing ?? {};
  const self = selfOf(view);
  const faultIfAny = (code: FaultCode, what: string | null, remedy: string) =>
    what === null ? null : fault(code, what, remedy);
  return [
    faultIfAny('nginx-fails', content.httpProblem, seeLogs('nginx')),
    faultIfAny('certificate-dates', content.certificateProblem, 'see "krillmanager certs"'),
    faultIfAny('rsyncd-fails', content.rsyncProblem, seeLogs('rsyncd')),
    // If an update is held, krillsync is behind for that reason.
    held === null ? behind : null,
    held && !awaitsReview(held, view.localState.settings, view.nowMs)
      ? heldFault(held, self ?? 'this node')
      : null,
    expired,
  ];
}

function imagesFault({ view: { missingImages, attempts }, doing }: StatusSources): Fault | null {
  if (missingImages.length === 0) return null;
  const loadText = describeAction({ do: 'loadImages', missing: missingImages });
  // While the loop runs other actions, only its history has the failure.
  const failure = attempts.failed.find(({ what }) => what === loadText);
  const reason = failure === undefined ? doing : describeFailure(failure);
  const what = `services that need ${missingImages.join(', ')} cannot run here: ${reason}`;
  return fault('images-missing', what, `if it stays so, ${seeLogs('agent')}`);
}

function mountFault({
  view: { mount, volumeProblem, recordFault, pool, localState, role },
  doing,
}: StatusSources): Fault | null {
  if (role === 'member' && pool?.volumeExists === false)
    return lostVolumeRecordsFault('this server', localState.settings?.nodes.length === 1);
  if (!mount.mounted) {
    const remedy = 'if it stays so, see "journalctl -u var-lib-krillmanager-volume.mount"';
    return fault('volume-not-mounted', `the volume is not mounted, ${doing}`, remedy);
  }
  if (!mount.answering) {
    const remedy =
      'if it stays so, check that a majority of the servers with a brick are up and reach each other';
    return fault('volume-silent', 'the volume does not answer', remedy);
  }
  if (mount.holds !== undefined) {
    const what = `${mount.holds} was killed, but does not exit because the volume blocks it, ${doing}`;
    return fault('volume-holds-process', what, 'if it stays so, restart this server');
  }
  if (volumeProblem === null) return null;
  const remedy = 'if it stays so, see "gluster volume heal krillmanager info"';
  return (
    recordFault ??
    volumeFault(volumeProblem) ??
    fault('volume-unreadable', `the volume: ${volumeProblem}`, remedy)
  );
}

function healthFault({ name, running, health, illness }: ContainerState): Fault | null {
  if (!running || health !== 'unhealthy') return null;
  const what = illness === null ? `${name} is unhealthy` : `${name} is unhealthy: ${illness}`;
  // While one container takes over from another, their names have a suffix.
  const [service = name] = name.split('.');
  return fault('service-unhealthy', what, seeLogs(service));
}

function actionFault({ doing, failure }: StatusSources): Fault {
  if (failure?.recordFault) return failure.recordFault;
  if (failure?.code === 'nginx-reload-fails') {
    return fault('nginx-reload-fails', doing, 'do not restart NGINX or this server meanwhile');
  }
  return volumeFault(doing) ?? fault('action-fails', doing, seeLogs('agent'));
}

/** The errors that a Swarm manager reports if the Swarm has no leader. */
const noLeaderPattern = /\bleader|deadline exceeded|code = (Unavailable|Canceled)/;

/** Translates Docker's Swarm error into a fault with a remedy. Null if there is no error. */
function swarmFault(swarm: SwarmMembership | null): Fault | null {
  if (swarm?.problem == null) return null;
  if (swarm.state === 'active' && swarm.manager && noLeaderPattern.test(swarm.problem)) {
    return noSwarmLeader;
  }
  if (/swarm-node\.crt.*not valid after/.test(swarm.problem)) {
    return fault(
      'swarm-expired',
      "this node's certificate for Docker Swarm has expired",
      'if other nodes are in the Swarm, wait for the agent. If all nodes have this fault, run "krillmanager recover"',
    );
  }
  return fault(
    'swarm-fails',
    `Docker Swarm: ${swarm.problem.replaceAll(/rpc error: code = \w+ desc = /g, '')}`,
    'run "docker info" on this node. "krillmanager init" repairs the Swarm',
  );
}
