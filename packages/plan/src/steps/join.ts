/**
 * The steps that add servers to the GlusterFS pool and to Docker Swarm.
 *
 * A server joins the pool first, so that it can mount the shared volume (`files`). `join.open` puts
 * the Swarm's join token there. The server's agent joins with it, and writes its Swarm node id to
 * its member record on the volume. `join.close` then revokes the token.
 *
 * The token has a seal for each new server: an HMAC with that server's join secret.
 *
 * Invariant: a Swarm node is promoted or labelled only by the id in its member record.
 */

import {
  agentUnit,
  type ClusterRecord,
  canonicalJson,
  clusterSchema,
  count,
  hostName,
  type Ip,
  type Ipv4Network,
  isMember,
  type JoinMaterial,
  krillLabelValues,
  memberSchema,
  onVolume,
  type PoolRecord,
  type Ports,
  paths,
  type Release,
  readRecord,
  rootOnly,
  timeoutsMs,
  UserError,
  until,
} from '@krillmanager/core';
import type { Handlers, StepContext } from './handler.ts';
import { sendEnrolment } from './send-enrolment.ts';

export type JoinStep = Readonly<
  | { kind: 'join.open'; managers: readonly Ip[]; nodes: readonly Ip[] }
  | { kind: 'member.await'; node: Ip; deadlineSeconds: number }
  | { kind: 'join.close' }
  | { kind: 'pool.probe'; peer: Ip }
  /** For a new server with the address of a lost one. */
  | { kind: 'pool.readmit'; node: Ip; pool: PoolRecord }
  /** The address pool is for the Swarm's own networks, e.g. "10.255.0.0/16". */
  | { kind: 'swarm.init'; advertise: Ip; addressPool: Ipv4Network }
  | { kind: 'swarm.promote'; node: Ip }
  | { kind: 'swarm.activate'; node: Ip }
  | { kind: 'swarm.label'; node: Ip; label: string; value: string }
>;

export const joinHandlers: Handlers<JoinStep> = {
  'join.open': {
    describe: ({ nodes }) =>
      `share the Swarm's join token with ${count(nodes.length, 'node')} over the volume`,
    apply: async ({ managers, nodes }, context) => {
      const { swarm, files } = context.ports;
      const token = (await swarm.joinToken()).reveal();
      const unsealedMaterial: JoinMaterial = { managers, nodes, token };
      const seals = await sealsFor(unsealedMaterial, context);
      const material: JoinMaterial = { ...unsealedMaterial, ...(seals && { seals }) };
      await files.write(onVolume.joinMaterial, JSON.stringify(material), rootOnly);
    },
  },
  'member.await': {
    describe: ({ node }) => `wait for ${node} to join the Swarm`,
    concurrentWith: ['member.await'],
    apply: async ({ node, deadlineSeconds }, { ports, progress }) => {
      const { agents, clock, files, swarm } = ports;
      const hasJoined = async (): Promise<boolean> => {
        progress((await agents.plainStatus(node))?.unverified.doing);
        const record = await readRecord(files, onVolume.member(node), memberSchema);
        if (record === null) return false;
        return (await swarm.nodes()).some(({ id, ready }) => id === record.swarmNodeId && ready);
      };
      await until(hasJoined, {
        clock,
        timeoutMs: deadlineSeconds * 1000,
        what: `${node} to join`,
        hint: `run "krillmanager --slave=1 init" on ${node}, or see "journalctl -u ${agentUnit}" there; then run this command again`,
      });
    },
  },
  // Every server with access to the volume could read the token, so it is made invalid first.
  'join.close': {
    describe: () => "revoke the Swarm's join token",
    apply: async (_step, { ports: { swarm, files } }) => {
      await swarm.rotateToken();
      for (const name of await files.list(onVolume.join)) {
        await files.remove(`${onVolume.join}/${name}`);
      }
    },
  },
  'pool.probe': {
    describe: ({ peer }) => `add ${peer} to the GlusterFS pool`,
    // A probed peer's brick is refused until glusterd reports "Peer in Cluster".
    apply: async ({ peer }, { ports: { pool, clock, local }, progress }) => {
      await endBar(peer, local);
      await pool.probe(hostName(peer));
      await until(async () => isMember(await pool.peers(), peer), {
        clock,
        timeoutMs: timeoutsMs.peerJoin,
        what: `${peer} to join the storage pool`,
        hint: `check that ports 24007 and 24008 of ${peer} are open to this server`,
        failing: progress,
      });
    },
  },
  'pool.readmit': {
    describe: ({ node }) =>
      `add the new server ${node} to the GlusterFS pool, in place of the old one`,
    apply: async ({ node, pool: record }, context) => {
      const { ports, progress } = context;
      const { pool, clock, local } = ports;
      await endBar(node, local);
      // The server's agent answers when its glusterd, which restarts twice, is ready.
      const hasRejoined = async (): Promise<boolean> =>
        (await sendEnrolment(node, context, { pool: record })) !== null &&
        isMember(await pool.peers(), node);
      await until(hasRejoined, {
        clock,
        timeoutMs: timeoutsMs.peerReturn,
        everyMs: 1000,
        what: `${node} to return to the storage pool`,
        hint: `see "gluster peer status" here and "journalctl -u ${agentUnit}" on ${node}`,
        failing: progress,
      });
    },
  },
  'swarm.init': {
    describe: ({ advertise }) => `create a Docker Swarm with manager ${advertise}`,
    apply: ({ advertise, addressPool }, { ports: { swarm } }) => swarm.init(advertise, addressPool),
  },
  'swarm.promote': {
    describe: ({ node }) => `make ${node} a Swarm manager`,
    apply: async ({ node }, { ports }) =>
      ports.swarm.setRole(await recordedNodeId(ports, node), 'manager'),
  },
  'swarm.activate': {
    describe: ({ node }) =>
      `set the Swarm availability of ${node} to "active", so that Krill can run there`,
    apply: async ({ node }, { ports }) =>
      ports.swarm.setAvailability(await recordedNodeId(ports, node), 'active'),
  },
  'swarm.label': {
    describe: ({ node, value }) =>
      value === krillLabelValues.leads
        ? `keep ${node} as the last choice for Krill, because it leads the Swarm`
        : `allow Krill to run on ${node}`,
    apply: async ({ node, label, value }, { ports }) =>
      ports.swarm.setLabel(await recordedNodeId(ports, node), label, value),
  },
};

/**
 * Asks this server's agent to unblock an address whose former brick is barred (kept offline by firewall). The new
 * server there cannot prove that the old brick is gone, but the operator has confirmed it.
 */
async function endBar(node: Ip, local: Ports['local']): Promise<void> {
  if ((await local.read(paths.bars)) !== null)
    await local.write(`${paths.newServers}/${node}`, '', rootOnly);
}

async function sealsFor(
  { managers, token }: JoinMaterial,
  { ports: { files, seal }, desired, joinSecrets = new Map() }: StepContext,
): Promise<JoinMaterial['seals']> {
  const cluster = await readRecord(files, onVolume.cluster, clusterSchema);
  if (cluster === null) return undefined;
  const images = Object.values(desired.release.images);
  const seals = [...joinSecrets].map(([node, secret]) => {
    const text = sealedText({ cluster, node, images, managers, token });
    return [node, seal(secret, text)] as const;
  });
  return Object.fromEntries(seals);
}

export interface JoinGrant {
  readonly cluster: ClusterRecord;
  readonly node: Ip;
  /** An image reference identifies its content. */
  readonly images: readonly Release['images'][keyof Release['images']][];
  readonly managers: readonly Ip[];
  readonly token: string;
}

/**
 * The text that the cluster seals for one joining server. It names the server, the token, the
 * managers and the images, so the seal cannot be reused with others.
 */
export const sealedText = ({ cluster, node, images, managers, token }: JoinGrant): string =>
  canonicalJson({
    purpose: 'krillmanager join 1',
    cluster: { id: cluster.id, epoch: cluster.epoch },
    node,
    images: [...images].sort(),
    managers,
    token,
  });

/** Reads a server's Swarm node id. Only a server with access to the volume can have written it. */
export async function recordedNodeId({ files }: Ports, node: Ip): Promise<string> {
  const record = await readRecord(files, onVolume.member(node), memberSchema);
  if (record === null) {
    throw new UserError(`${node} has not recorded its Swarm membership on the volume`, {
      hint: `see "journalctl -u krillmanager-agent" on ${node}`,
    });
  }
  return record.swarmNodeId;
}
