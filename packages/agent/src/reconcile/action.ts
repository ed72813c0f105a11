/**
 * The actions of the agent's reconcile loop. An action is plain data. Its handler below has its log
 * text and the code that runs it. The loop observes the node, runs one action, and observes again.
 *
 * The serving stack is this node's NGINX, rsyncd and krillsync. The volume is the shared GlusterFS
 * file system. `store` is the agent's state on the local disk.
 *
 * Invariant: every action is idempotent. After a crash, the next observation shows what is left to
 * do.
 */

import {
  accessOf,
  type ClusterRecord,
  type ClusterSettings,
  type ContainerSpec,
  type Ip,
  type IpFamily,
  type JoinMaterial,
  type KeyOffer,
  type MemberRecord,
  onVolume,
  paths,
  readableToAll,
  rootOnly,
  Secret,
  type StorageTrust,
  volumeName,
  type WantedServing,
} from '@krillmanager/core';
import { imagesToLoad, loadImages } from '@krillmanager/docker';
import type { FormerCluster, LocalStore } from '@krillmanager/host';
import { makeAccessLog } from '@krillmanager/logs/log-rotation';
import {
  expireGeneratedSecret,
  forgetTerms,
} from '@krillmanager/machine/enrolment/enrolment-terms';
import { type JoinRequest, joinRequestPath } from '@krillmanager/peers/cluster-port/requests';
import type { NodePorts } from './node-ports.ts';
import { reloadNginx } from './reload-nginx.ts';
import type { FileChange } from './view.ts';

export type Action =
  | { readonly do: 'rest' }
  | { readonly do: 'wait'; readonly for: string }
  /** Does nothing, and reports a problem that only the operator can fix. */
  | { readonly do: 'refuse'; readonly because: string }
  | { readonly do: 'loadImages'; readonly missing: readonly string[] }
  /** `keep` names the services whose running containers, and thus their images, must stay. */
  | { readonly do: 'reloadImages'; readonly keep: readonly string[] }
  | { readonly do: 'writeFiles'; readonly changes: readonly FileChange[] }
  | { readonly do: 'startContainer'; readonly container: ContainerSpec }
  | {
      readonly do: 'restart';
      readonly name: string;
      readonly because: string;
      readonly isRemount?: true;
    }
  /** Restarts krillsync or remounts the volume, because this node serves an outdated serial. */
  | { readonly do: 'catchUp'; readonly what: 'krillsync' | 'mount' }
  | { readonly do: 'removeContainer'; readonly name: string }
  | { readonly do: 'reload'; readonly hash: string }
  | { readonly do: 'assignNames'; readonly nodes: readonly Ip[] }
  | { readonly do: 'setAddressFamily'; readonly family: IpFamily }
  | { readonly do: 'changeToTls' }
  | { readonly do: 'trust'; readonly trust: StorageTrust }
  /** `as` is this node's address, here and below. `renewal` names a change of GlusterFS's keys. */
  | { readonly do: 'offerKey'; readonly as: Ip; readonly renewal: string }
  | { readonly do: 'mount' }
  | {
      readonly do: 'cacheSettings';
      readonly cluster: ClusterRecord;
      readonly settings: ClusterSettings;
    }
  | { readonly do: 'leaveSwarm'; readonly epoch: number }
  | { readonly do: 'join'; readonly as: Ip; readonly material: JoinMaterial }
  | { readonly do: 'askToJoin'; readonly as: Ip }
  | { readonly do: 'record'; readonly member: MemberRecord }
  | { readonly do: 'adopt'; readonly wanted: WantedServing }
  /** The first half of an orderly removal from the cluster. `deleteClusterData` is the second. */
  | { readonly do: 'leave'; readonly cluster: string }
  /** The node was removed while it was offline. It stops its services, but keeps all files. */
  | { readonly do: 'suspend'; readonly former: FormerCluster }
  | { readonly do: 'resume' }
  /** `by` is the peer that claims that this node was removed. Null unblocks Krill. */
  | { readonly do: 'blockKrill'; readonly by: Ip | null }
  | { readonly do: 'deleteClusterData' };

/** Whether the action changes nothing on the node. */
export const isIdle = ({ do: kind }: Action): boolean =>
  kind === 'rest' || kind === 'wait' || kind === 'refuse';

interface Handler<Variant> {
  describe(action: Variant): string;
  /** Idle actions have none. */
  run?(action: Variant, ports: NodePorts, store: LocalStore): Promise<void>;
}

const handlers: {
  readonly [Kind in Action['do']]: Handler<Extract<Action, { readonly do: Kind }>>;
} = {
  rest: { describe: () => 'nothing to do' },
  wait: { describe: (action) => `waiting for ${action.for}` },
  refuse: { describe: ({ because }) => `refusing: ${because}` },
  loadImages: {
    describe: ({ missing }) => `loading ${missing.length} images`,
    run: async ({ missing }, ports) => loadImages(await ports.imageArchive(), missing, ports),
  },
  reloadImages: {
    describe: () => 'loading the images again, because one is damaged',
    run: async ({ keep }, ports) => {
      try {
        // Nothing is removed unless the archive is intact.
        const archive = await ports.imageArchive();
        await ports.containers.discardImages(ports.images, keep);
        await loadImages(archive, await imagesToLoad(ports.images, ports), ports);
      } finally {
        // Clear the request for this reload even after a failure, so that it is not repeated.
        ports.clearImageReload();
      }
    },
  },
  writeFiles: {
    describe: ({ changes }) => `writing ${changes.map(({ path }) => path).join(', ')}`,
    run: async ({ changes }, { local }) => {
      await local.directory(paths.webroot, accessOf(paths.webroot));
      for (const { path, mode, encoding, content } of changes) {
        const access = { uid: 0, gid: 0, mode };
        await local.write(`${paths.serving}/${path}`, content(), access, encoding);
      }
    },
  },
  startContainer: {
    describe: ({ container }) => `starting ${container.name}`,
    run: async ({ container }, { local, containers }) => {
      // krillsync writes here; the other services read.
      await local.directory(paths.publish, accessOf(paths.publish));
      await makeAccessLog(local, container.name);
      await containers.apply(container);
    },
  },
  restart: {
    describe: ({ name, because }) => `restarting ${name}: ${because}`,
    run: ({ name }, { containers }) => containers.restart(name),
  },
  catchUp: {
    describe: ({ what }) =>
      `${what === 'mount' ? 'mounting the volume again' : 'restarting krillsync'}, because this node stays behind the others`,
    run: async ({ what }, { containers, mount }) => {
      if (what === 'krillsync') return containers.restart(what);
      await mount.unmount();
      await mount.mount(volumeName);
    },
  },
  removeContainer: {
    describe: ({ name }) => `removing ${name}`,
    run: ({ name }, { containers }) => containers.remove(name),
  },
  reload: {
    describe: () => 'reloading NGINX',
    run: async ({ hash }, ports, store) => {
      await reloadNginx(hash, ports);
      await store.loaded(hash);
    },
  },
  assignNames: {
    describe: ({ nodes }) => `adding ${nodes.length} addresses to /etc/hosts`,
    run: ({ nodes }, { names }) => names.assign(nodes),
  },
  setAddressFamily: {
    describe: ({ family }) => `setting GlusterFS to ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`,
    run: ({ family }, { glusterd }) => glusterd.setAddressFamily(family),
  },
  changeToTls: {
    describe: () => 'changing GlusterFS to TLS',
    // The GlusterFS client reads its TLS setting only when it mounts.
    run: async (_, { mount, storageTls }) => {
      await mount.unmount();
      await storageTls.turn(true);
    },
  },
  trust: {
    describe: () => "taking over the nodes' certificates for GlusterFS",
    run: ({ trust }, { storageTls }) => storageTls.adopt(trust),
  },
  offerKey: {
    describe: () => 'making another key for GlusterFS',
    run: async ({ as: self, renewal }, { storageTls, volume }) => {
      const offer: KeyOffer = { renewal, certificate: await storageTls.makeNext() };
      await volume.write(onVolume.keyOffer(self), JSON.stringify(offer), rootOnly);
    },
  },
  mount: {
    describe: () => 'mounting the volume',
    run: (_, { mount }) => mount.mount(volumeName),
  },
  cacheSettings: {
    describe: () => 'copying the settings to the local disk',
    run: async ({ cluster, settings }, { local }, store) => {
      await store.save(cluster, settings);
      await expireGeneratedSecret(local);
    },
  },
  leaveSwarm: {
    describe: ({ epoch }) =>
      `leaving the Swarm, because the cluster was recovered as epoch ${epoch}`,
    run: (_, { swarm }) => swarm.leave(),
  },
  join: {
    describe: (action) => `joining the Swarm as ${action.as}`,
    run: ({ as: self, material: { managers, token } }, { swarm }) =>
      swarm.join(managers, new Secret(token), self),
  },
  askToJoin: {
    describe: () => 'asking a manager to add this node to the Swarm again',
    run: ({ as: ip }, { volume, clock }) => {
      const request: JoinRequest = { atMs: clock.now() };
      const path = joinRequestPath(ip);
      return volume.write(path, JSON.stringify(request), readableToAll);
    },
  },
  record: {
    describe: () => 'recording the Swarm membership on the volume',
    run: ({ member }, { volume }) =>
      volume.write(onVolume.member(member.ip), JSON.stringify(member), readableToAll),
  },
  adopt: {
    describe: ({ wanted }) => `adopting serving stack ${wanted.hash}`,
    run: ({ wanted }, _, store) => store.adopt(wanted),
  },
  leave: {
    describe: ({ cluster }) => `leaving cluster ${cluster}`,
    run: async ({ cluster }, ports, store) => {
      await disconnectFromCluster(ports);
      await forgetTerms(ports.local);
      await store.leave(cluster);
      await removeServedFiles(ports.local);
    },
  },
  suspend: {
    describe: () => 'stopping all services, because this node is no longer a member of the cluster',
    run: async ({ former }, ports, store) => {
      await disconnectFromCluster(ports);
      await store.suspend(former);
    },
  },
  resume: {
    describe: () => 'returning to the cluster, which lists this node',
    run: (_action, _ports, store) => store.resume(),
  },
  blockKrill: {
    describe: ({ by }) =>
      by === null
        ? 'letting Krill start here again'
        : `keeping Krill from starting here, because of ${by}`,
    run: ({ by }, { local }) =>
      by === null
        ? local.remove(paths.krillBlocked)
        : local.write(paths.krillBlocked, by, readableToAll),
  },
  deleteClusterData: {
    describe: () => 'deleting the data of the cluster that removed it',
    // The pool no longer lists this node, so no brick process uses the directory.
    run: async (_, { local, names, storageTls }, store) => {
      // The agent may have crashed during `leave`, before it removed these files.
      await removeServedFiles(local);
      await local.remove(paths.brick);
      await names.assign([]);
      // Closes glusterd to the former peers, with a new key and trust list.
      await storageTls.close();
      await store.forget();
    },
  },
};

async function disconnectFromCluster({ containers, swarm, mount }: NodePorts): Promise<void> {
  for (const { name } of await containers.list()) await containers.remove(name);
  await swarm.leave();
  await mount.unmount();
}

async function removeServedFiles(local: NodePorts['local']): Promise<void> {
  for (const path of [paths.serving, paths.publish, paths.probeCache]) await local.remove(path);
}

const handlerOf = (action: Action): Handler<Action> => handlers[action.do];

export const describeAction = (action: Action): string => handlerOf(action).describe(action);

export const perform = async (action: Action, ports: NodePorts, store: LocalStore): Promise<void> =>
  handlerOf(action).run?.(action, ports, store);
