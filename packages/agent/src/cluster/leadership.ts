import { type Actions, type Ip, messageOf, onVolume, type VolumeFiles } from '@krillmanager/core';
import { type SeenNode, sharesTime } from '@krillmanager/health/failover/fitness';
import {
  type LabelKeeper,
  type LabelPorts,
  labelKeeper,
} from '@krillmanager/health/failover/label-keeper';
import { monotonicMs } from '@krillmanager/host';
import { joinRequestPath, parseJoinRequest } from '@krillmanager/peers/cluster-port/requests';
import type { NodeView } from '@krillmanager/tasks';
import type { Logger } from 'pino';
import { type RejoinPorts, type SwarmRejoin, swarmRejoin } from './swarm-rejoin.ts';

const clockDiffers =
  'this agent answers no requests of other nodes, because its clock differs from those of a majority of the nodes';

export type LeaderPorts = LabelPorts &
  RejoinPorts & { readonly actions: Actions; readonly logger: Logger };

/** @param onDrained gets the nodes on which the Swarm starts nothing */
export function leaderDuties(ports: LeaderPorts, onDrained: (nodes: readonly Ip[]) => void) {
  const log = (line: string) => ports.logger.info(line);
  const warn = (line: string) => ports.logger.warn(line);
  const keepLabels = labelKeeper(
    ports,
    (line, action) => (action ? ports.actions.record(action, line) : log(line)),
    onDrained,
  );
  const answerRequests = requestAnswers(ports, swarmRejoin(ports, log), warn);
  return leadership({ keepLabels, answerRequests, monotonicMs, warn });
}

interface LeadershipOptions {
  readonly keepLabels: LabelKeeper;
  readonly answerRequests: (view: NodeView, self: Ip) => Promise<void>;
  readonly monotonicMs: () => number;
  readonly warn: (line: string) => void;
}

/**
 * The duties of the agent on the Swarm's leader, which has a quorum: it labels the nodes that may run Krill, and
 * answers requests to rejoin the Swarm.
 * @returns a function that never fails. Its `nodes` come from the heartbeats. They are null if this node sees no
 * majority, and then no label changes
 */
export function leadership({ keepLabels, answerRequests, monotonicMs, warn }: LeadershipOptions) {
  let lastWarning = '';
  const run = async (
    view: NodeView,
    self: Ip,
    nodes: readonly SeenNode[] | null,
  ): Promise<void> => {
    const failures: string[] = [];
    const attempt = (what: string, work: Promise<void>) =>
      work.catch((error: unknown) => void failures.push(`${what}: ${messageOf(error)}`));
    // A node that is being removed gets no new connections, so it would see living nodes as lost.
    const isStaying = view.volume?.settings?.nodes.includes(self) === true;
    // The labels come first, because Krill may be waiting for one.
    if (nodes !== null && isStaying) {
      await attempt('keeping the labels', keepLabels(nodes, monotonicMs()));
    }
    // With a wrong clock, the Swarm would give a joining node a certificate with wrong dates. Before
    // there are heartbeats, clocks cannot be compared.
    if (nodes !== null && !sharesTime(nodes.filter(({ seen }) => seen)))
      failures.push(clockDiffers);
    else await attempt('answering requests', answerRequests(view, self));
    const warning = failures.join('; ');
    if (warning !== '' && warning !== lastWarning) warn(warning);
    lastWarning = warning;
  };
  // The loop and an election may call at the same time.
  let lastRun = Promise.resolve();
  return (...call: Parameters<typeof run>): Promise<void> => {
    lastRun = lastRun.then(() => run(...call));
    return lastRun;
  };
}

/**
 * Answers the nodes' requests to join the Swarm again. Requests of other servers are removed.
 * @returns a function that throws if the requests cannot be listed
 */
export function requestAnswers(
  { volume }: { readonly volume: VolumeFiles },
  rejoin: Pick<SwarmRejoin, 'advance'>,
  warn: (line: string) => void,
) {
  const lastFailures = new Map<string, string | null>();

  const answerOne = async (ip: Ip, self: Ip, nodes: readonly Ip[]) => {
    if (nodes.includes(ip)) await rejoin.advance(ip, self, nodes, monotonicMs());
    else await volume.remove(joinRequestPath(ip));
  };

  return async (view: NodeView, self: Ip): Promise<void> => {
    const nodes = view.volume?.settings?.nodes ?? [];
    for (const name of await volume.list(onVolume.requests)) {
      const ip = parseJoinRequest(name);
      if (ip === null) continue;
      // A failed request does not delay the others.
      const failure = await answerOne(ip, self, nodes).then(() => null, messageOf);
      if (failure !== null && failure !== lastFailures.get(name))
        warn(`request ${name} not answered: ${failure}`);
      lastFailures.set(name, failure);
    }
  };
}
