import { type Ip, onVolume, volumeName } from '@krillmanager/core';
import type { FakeWorld } from './fake-world.ts';
import type { SimulatedNode } from './simulated-node.ts';

/** Files with random content. Two runs can only be compared by whether these files exist. */
const random: readonly string[] = [
  onVolume.krillToken,
  onVolume.lastChange,
  onVolume.storage,
  onVolume.storageTrust,
  ...[onVolume.tlsCa, onVolume.tlsCaKey, onVolume.certificate, onVolume.certificateKey],
  ...[onVolume.krillCertificate, onVolume.krillKey],
];

/** Tasks write these as time passes, whatever a command does. */
const isLasting = ([path]: readonly [string, unknown]): boolean =>
  path !== onVolume.audit &&
  // A repeated run replaces the random token once more.
  path !== onVolume.revokedLogins &&
  !path.startsWith(onVolume.commands) &&
  !/\/(history|compared|last-trial|routes|served|witnesses)\.json$|\/events\//.test(path);

/** Everything that lasts, without random names. So equal results give equal text. */
export async function snapshot(world: FakeWorld, master: Ip): Promise<string> {
  const node = world.at(master);
  const { swarm, pool } = node.machine;
  const swarmNodes = await swarm.nodes();
  const tree = node.mount.tree;
  const chance = new Map(swarmNodes.map(({ id, address }) => [id, `node of ${address}`]));
  const cluster = tree?.json<{ id: string }>(onVolume.cluster)?.id;
  if (cluster !== undefined) chance.set(cluster, 'the cluster');
  const end = {
    swarm: swarmNodes.map(({ id: _, hostname: __, ...each }) => each).toSorted(byAddress),
    services: (await swarm.services()).map(({ name, desired, running }) => ({
      name,
      desired,
      running,
    })),
    peers: (await pool.peers()).map(({ hosts, state, connected }) => ({ hosts, state, connected })),
    volume: await pool.volume(volumeName),
    files: [...(tree?.files ?? [])]
      .filter(isLasting)
      .toSorted(byKey)
      .map(([path, { content, access }]) => ({
        path,
        access,
        content: random.includes(path) ? 'random' : content,
      })),
    directories: [...(tree?.directories ?? [])]
      .filter(([path]) => path !== onVolume.commands)
      .toSorted(byKey),
    nodes: await Promise.all(world.nodes.map(ownPart)),
  };
  return [...chance].reduce(
    (text, [name, known]) => text.replaceAll(name, known),
    JSON.stringify(end, null, 1),
  );
}

/** The lasting state of one machine. */
async function ownPart({ machine, local, names, mount, agentActive }: SimulatedNode) {
  const containers = await machine.containers.list();
  return {
    ip: machine.ip,
    agentActive,
    mounted: (await mount.state()).mounted,
    named: await names.named(),
    containers: containers.map(({ name, specHash, health }) => ({ name, specHash, health })),
    files: [...local.files]
      .filter(isLasting)
      .toSorted(byKey)
      .map(([path, { bytes, access }]) => ({ path, access, content: contentOf(path, bytes) })),
  };
}

/** Copies of certificates are random too, and so is the hash of a node's files in nginx.conf. */
const contentOf = (path: string, bytes: Buffer): string =>
  /[/-]tls\/|\/authority\.pem$|\/loaded\.json$/.test(path)
    ? 'random'
    : bytes.toString('utf8').replace(/(?<="ok |"call":")[\w-]+/, 'random');

const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : 1;
const byAddress = (a: { address: string }, b: { address: string }): number =>
  a.address < b.address ? -1 : 1;
