import {
  bracketed,
  type Ip,
  type Ipv4Network,
  messageOf,
  Secret,
  type Swarm,
} from '@krillmanager/core';
import type Dockerode from 'dockerode';
import { nanoseconds } from './create-options.ts';
import { type DockerSocket, Engine } from './engine.ts';
import { askMembership, ledEngine } from './led-engine.ts';
import {
  heartbeatSeconds,
  leaderTimeoutMs,
  membershipQuestionMs,
  membershipTimeoutMs,
  swarmPort,
  taskHistory,
} from './policy.ts';
import { type NodeObject, swarmNodes } from './swarm-nodes.ts';
import { swarmReplication } from './swarm-replication.ts';
import { swarmServices } from './swarm-services.ts';

/** The Swarm of one dockerd, before and after it joins. */
export function dockerSwarm(socket: DockerSocket): Swarm {
  const engine = new Engine(socket);
  const leaderEngine = ledEngine(engine);
  const inspect = () =>
    leaderEngine.ask<SwarmObject>('looking at the Swarm', (docker) => docker.swarmInspect());
  return {
    ...ownMembership(engine),
    hasAutolock: async () => {
      const { Spec } = await engine.ask<SwarmObject>(
        'looking at the Swarm',
        (docker) => docker.swarmInspect(),
        leaderTimeoutMs,
      );
      return Spec.EncryptionConfig?.AutoLockManagers === true;
    },
    joinToken: async () => new Secret((await inspect()).JoinTokens.Worker),
    rotateToken: async () => {
      const { Version, Spec } = await inspect();
      const _query = { version: Version.Index, rotateWorkerToken: true };
      await leaderEngine.ask('rotating the join token', (docker) =>
        docker.swarmUpdate({ _query, _body: Spec }),
      );
    },
    ...swarmNodes(leaderEngine),
    ...swarmServices(leaderEngine),
    tryReplication: swarmReplication(socket),
  };
}

export function ownMembership(
  engine: Engine,
): Pick<Swarm, 'membership' | 'init' | 'join' | 'leave'> {
  const local = (timeoutMs = membershipQuestionMs) => askMembership(engine, timeoutMs);
  /** Whether this node leads; null if it is no reachable manager. Without a quorum, dockerd takes long to answer. */
  const leads = async (nodeId: string): Promise<boolean | null> => {
    const self = await engine.ask<NodeObject>(
      'asking who leads the Swarm',
      (docker) => docker.getNode(nodeId).inspect(),
      leaderTimeoutMs,
    );
    return self.ManagerStatus?.Reachability === 'reachable'
      ? self.ManagerStatus.Leader === true
      : null;
  };
  const change = async (what: string, request: (docker: Dockerode) => Promise<unknown>) =>
    void (await engine.ask(what, request, membershipTimeoutMs));
  /** It does not ask for the membership first: a manager that has just lost its leader does not answer. */
  const leave = () =>
    change('leaving the Swarm', (docker) => docker.swarmLeave({ force: true })).catch(
      (error: unknown) => {
        if (!messageOf(error).includes('not part of a swarm')) throw error;
      },
    );
  /** The last answer, if this node was a manager of a working Swarm. */
  let lastManagerState: Awaited<ReturnType<typeof local>> | null = null;
  return {
    leave,
    membership: async (timeoutMs) => {
      // For GET /info, dockerd starts several programs. Only a manager of the same Swarm, with a
      // leader, can inspect its node. So that answer confirms the last one.
      const cachedState = timeoutMs === undefined ? lastManagerState : null;
      const stillLeads = cachedState?.nodeId
        ? await leads(cachedState.nodeId).catch(() => null)
        : null;
      if (cachedState !== null && stillLeads !== null)
        return { ...cachedState, leader: stillLeads };
      lastManagerState = null;
      const observed = await local(timeoutMs);
      const mayLead = observed.manager && observed.problem === null && observed.nodeId !== null;
      const leader = mayLead ? await leads(observed.nodeId).catch(() => null) : null;
      if (leader !== null && observed.state === 'active') lastManagerState = observed;
      return { ...observed, leader: leader === true };
    },
    init: async (advertise, addressPool) => {
      const { state, manager } = await local();
      if (state === 'active' && manager) return;
      const swarmRequest = initRequest(advertise, addressPool);
      await change(`starting a Swarm on ${advertise}`, (docker) => docker.swarmInit(swarmRequest));
    },
    join: async (managers, token, advertise) => {
      const { state } = await local();
      if (state === 'active') return;
      // Docker refuses to join while an earlier attempt is stuck.
      if (state !== 'inactive') await leave();
      const swarmRequest = joinRequest(managers, token, advertise);
      await change(`joining the Swarm of ${managers.join(', ')}`, (docker) =>
        docker.swarmJoin(swarmRequest),
      );
    },
  };
}

/** The fields of GET /swarm that we read. */
interface SwarmObject {
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly EncryptionConfig?: { readonly AutoLockManagers?: boolean } };
  readonly JoinTokens: { readonly Worker: string };
}

/**
 * Listens on all addresses of the family. dockerd cannot start its Swarm if a single address does
 * not exist yet at boot. The firewall restricts access to the port.
 */
const listen = (ip: Ip): string => `${ip.includes(':') ? '[::]' : '0.0.0.0'}:${swarmPort}`;

const endpoint = (ip: Ip): string => `${bracketed(ip)}:${swarmPort}`;

const addresses = (advertise: Ip) => ({
  ListenAddr: listen(advertise),
  AdvertiseAddr: endpoint(advertise),
  DataPathAddr: advertise,
});

export const initRequest = (advertise: Ip, addressPool: Ipv4Network) => ({
  ...addresses(advertise),
  DefaultAddrPool: [addressPool],
  // If a pool is given, Docker has no default size: it creates no ingress network, and no service starts.
  SubnetSize: 24,
  ForceNewCluster: false,
  Spec: {
    Orchestration: { TaskHistoryRetentionLimit: taskHistory },
    Dispatcher: { HeartbeatPeriod: nanoseconds(heartbeatSeconds) },
  },
});

export const joinRequest = (managers: readonly Ip[], token: Secret, advertise: Ip) => ({
  ...addresses(advertise),
  RemoteAddrs: managers.map(endpoint),
  JoinToken: token.reveal(),
});
