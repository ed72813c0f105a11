import {
  type Actions,
  certificateDays,
  type Ip,
  messageOf,
  onVolume,
  readableToAll,
  Secret,
  type VolumeFiles,
} from '@krillmanager/core';
import { type SeenNode, sharesTime } from '@krillmanager/health/failover/fitness';
import {
  type LabelKeeper,
  type LabelPorts,
  labelKeeper,
} from '@krillmanager/health/failover/label-keeper';
import { monotonicMs } from '@krillmanager/host';
import {
  type NodeRequest,
  parseRequest,
  requestPath,
} from '@krillmanager/peers/cluster-port/requests';
import type { NodeView } from '@krillmanager/tasks';
import type { NodeCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import type { Logger } from 'pino';
import { type RejoinPorts, type SwarmRejoin, swarmRejoin } from './swarm-rejoin.ts';

const clockDiffers =
  'this agent answers no requests of other nodes, because its clock differs from those of a majority of the nodes';

export type LeaderPorts = LabelPorts &
  RejoinPorts &
  SigningPorts & { readonly actions: Actions; readonly logger: Logger };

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
 * The tasks that one agent does for all. It runs on the Swarm's leader, which has a quorum.
 * @returns a function that never fails. Its `nodes` are as the heartbeats show them; null without a
 *   majority, and then no label changes
 */
export function leadership({ keepLabels, answerRequests, monotonicMs, warn }: LeadershipOptions) {
  let lastWarning = '';
  return async (view: NodeView, self: Ip, nodes: readonly SeenNode[] | null): Promise<void> => {
    const failures: string[] = [];
    const attempt = (what: string, work: Promise<void>) =>
      work.catch((error: unknown) => void failures.push(`${what}: ${messageOf(error)}`));
    // A node that is being removed gets no new connections, so it would see living nodes as lost.
    const isStaying = view.volume?.settings?.nodes.includes(self) === true;
    // The labels come first, because Krill may be waiting for one.
    if (nodes !== null && isStaying) {
      await attempt('keeping the labels', keepLabels(nodes, monotonicMs()));
    }
    // With a wrong clock, a signed certificate would have wrong dates. Before there are heartbeats,
    // clocks cannot be compared.
    if (nodes !== null && !sharesTime(nodes.filter(({ seen }) => seen)))
      failures.push(clockDiffers);
    else await attempt('answering requests', answerRequests(view, self));
    const warning = failures.join('; ');
    if (warning !== '' && warning !== lastWarning) warn(warning);
    lastWarning = warning;
  };
}

/**
 * Answers requests of the cluster's nodes. Requests of other servers are removed.
 * @returns a function that throws if the requests cannot be listed
 */
export function requestAnswers(
  ports: SigningPorts,
  rejoin: Pick<SwarmRejoin, 'advance'>,
  warn: (line: string) => void,
) {
  const lastFailures = new Map<string, string | null>();

  const answerOne = async (request: NodeRequest, self: Ip, nodes: readonly Ip[]) => {
    const { ip, wants } = request;
    if (!nodes.includes(ip)) await ports.volume.remove(requestPath(request));
    else if (wants === 'certificate') await signCertificate(ports, ip);
    else await rejoin.advance(ip, self, nodes, monotonicMs());
  };

  return async (view: NodeView, self: Ip): Promise<void> => {
    const nodes = view.volume?.settings?.nodes ?? [];
    for (const name of await ports.volume.list(onVolume.requests)) {
      const request = parseRequest(name);
      if (request === null) continue;
      // A failed request does not delay the others.
      const failure = await answerOne(request, self, nodes).then(() => null, messageOf);
      if (failure !== null && failure !== lastFailures.get(name))
        warn(`request ${name} not answered: ${failure}`);
      lastFailures.set(name, failure);
    }
  };
}

interface SigningPorts {
  readonly volume: VolumeFiles;
  readonly nodeCertificates: NodeCertificates;
}

/** Signs the certificate of an agent from before 1.3.0. Later ones issue their own. */
export async function signCertificate({ volume, nodeCertificates }: SigningPorts, ip: Ip) {
  const path = requestPath({ ip, wants: 'certificate' });
  const request = await volume.read(path);
  const certificate = await volume.read(onVolume.tlsCa);
  const key = await volume.read(onVolume.tlsCaKey);
  if (request === null || certificate === null || key === null) return;
  const tlsCa = { certificate, key: new Secret(key) };
  try {
    const pem = await nodeCertificates.sign(tlsCa, request, ip, certificateDays.agent);
    await volume.write(onVolume.agentCertificate(ip), pem, readableToAll);
  } finally {
    // If the answer does not help, the node asks again.
    await volume.remove(path);
  }
}
