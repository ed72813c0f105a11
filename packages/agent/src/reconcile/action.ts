import type { WantedServing } from '@krillmanager/core';
import {
  type ClusterRecord,
  type ClusterSettings,
  type ContainerSpec,
  type Ip,
  type IpFamily,
  type JoinMaterial,
  type KeyOffer,
  krillsyncUid,
  type MemberRecord,
  onVolume,
  openDirectory,
  paths,
  readableToAll,
  rootOnly,
  Secret,
  type StorageTrust,
  volumeName,
} from '@krillmanager/core';
import { imagesToLoad, loadImages } from '@krillmanager/docker';
import type { FormerCluster, LocalStore } from '@krillmanager/host';
import { makeAccessLog } from '@krillmanager/logs/log-rotation';
import { type JoinRequest, requestPath } from '@krillmanager/peers/cluster-port/requests';
import type { NodePorts } from './node-ports.ts';
import { reloadNginx } from './reload-nginx.ts';
import type { FileChange } from './view.ts';

export type Action =
  | { readonly do: 'rest' }
  | { readonly do: 'wait'; readonly for: string }
  | { readonly do: 'refuse'; readonly because: string }
  | { readonly do: 'loadImages'; readonly missing: readonly string[] }
  | { readonly do: 'reloadImages'; readonly keep: readonly string[] }
  | { readonly do: 'writeFiles'; readonly changes: readonly FileChange[] }
  | { readonly do: 'serve'; readonly container: ContainerSpec }
  | { readonly do: 'restart'; readonly name: string; readonly because: string }
  | { readonly do: 'renew'; readonly what: 'krillsync' | 'mount' }
  | { readonly do: 'dismiss'; readonly name: string }
  | { readonly do: 'reload'; readonly hash: string }
  | { readonly do: 'assignNames'; readonly nodes: readonly Ip[] }
  | { readonly do: 'setAddressFamily'; readonly family: IpFamily }
  | { readonly do: 'changeToTls' }
  | { readonly do: 'trust'; readonly trust: StorageTrust }
  | { readonly do: 'offerKey'; readonly as: Ip; readonly renewal: string }
  | { readonly do: 'mount' }
  | { readonly do: 'remember'; readonly cluster: ClusterRecord; readonly settings: ClusterSettings }
  | { readonly do: 'leaveSwarm'; readonly epoch: number }
  | { readonly do: 'join'; readonly as: Ip; readonly material: JoinMaterial }
  | { readonly do: 'askToJoin'; readonly as: Ip }
  | { readonly do: 'record'; readonly member: MemberRecord }
  | { readonly do: 'adopt'; readonly wanted: WantedServing }
  | { readonly do: 'leave'; readonly cluster: string }
  | { readonly do: 'suspend'; readonly former: FormerCluster }
  | { readonly do: 'resume' }
  | { readonly do: 'blockKrill'; readonly by: Ip | null }
  | { readonly do: 'forget' };

/** Whether the node can do nothing by itself now. */
export const isIdle = ({ do: what }: Action): boolean =>
  what === 'rest' || what === 'wait' || what === 'refuse';

interface Handler<Of> {
  says(action: Of): string;
  /** It can be repeated, and the next look detects a crash during it. */
  does?(action: Of, ports: NodePorts, store: LocalStore): Promise<void>;
}

const handlers: {
  readonly [Kind in Action['do']]: Handler<Extract<Action, { readonly do: Kind }>>;
} = {
  rest: { says: () => 'nothing to do' },
  wait: { says: (action) => `waiting for ${action.for}` },
  refuse: { says: ({ because }) => `refusing: ${because}` },
  loadImages: {
    says: ({ missing }) => `loading ${missing.length} images`,
    does: async ({ missing }, ports) => loadImages(await ports.imageArchive(), missing, ports),
  },
  reloadImages: {
    says: () => 'loading the images again, because one is damaged',
    does: async ({ keep }, ports) => {
      try {
        // Nothing is removed unless the archive is intact.
        const archive = await ports.imageArchive();
        await ports.containers.discardImages(ports.images, keep);
        await loadImages(archive, await imagesToLoad(ports.images, ports), ports);
      } finally {
        ports.imageRepair().reload = null;
      }
    },
  },
  writeFiles: {
    says: ({ changes }) => `writing ${changes.map(({ path }) => path).join(', ')}`,
    does: async ({ changes }, { local }) => {
      await local.directory(paths.webroot, openDirectory);
      for (const { path, mode, encoding, content } of changes) {
        const access = { uid: 0, gid: 0, mode };
        await local.write(`${paths.serving}/${path}`, content(), access, encoding);
      }
    },
  },
  serve: {
    says: ({ container }) => `starting ${container.name}`,
    does: async ({ container }, { local, containers }) => {
      // krillsync writes here; the other services read.
      const access = { mode: 0o755, uid: krillsyncUid, gid: krillsyncUid };
      await local.directory(paths.publish, access);
      await makeAccessLog(local, container.name);
      await containers.apply(container);
    },
  },
  restart: {
    says: ({ name, because }) => `restarting ${name}: ${because}`,
    does: ({ name }, { containers }) => containers.restart(name),
  },
  renew: {
    says: ({ what }) =>
      `${what === 'mount' ? 'mounting the volume again' : 'restarting krillsync'}, because this node stays behind the others`,
    does: async ({ what }, { containers, mount }) => {
      if (what === 'krillsync') return containers.restart(what);
      await mount.unmount();
      await mount.mount(volumeName);
    },
  },
  dismiss: {
    says: ({ name }) => `removing ${name}`,
    does: ({ name }, { containers }) => containers.remove(name),
  },
  reload: {
    says: () => 'reloading NGINX',
    does: async ({ hash }, ports, store) => {
      await reloadNginx(hash, ports);
      await store.loaded(hash);
    },
  },
  assignNames: {
    says: ({ nodes }) => `adding ${nodes.length} addresses to /etc/hosts`,
    does: ({ nodes }, { names }) => names.assign(nodes),
  },
  setAddressFamily: {
    says: ({ family }) => `setting GlusterFS to ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`,
    does: ({ family }, { glusterd }) => glusterd.setAddressFamily(family),
  },
  changeToTls: {
    says: () => 'changing GlusterFS to TLS',
    // The volume's client learns of TLS only at its start.
    does: async (_, { mount, storageTls }) => {
      await mount.unmount();
      await storageTls.turn(true);
    },
  },
  trust: {
    says: () => "taking over the nodes' certificates for GlusterFS",
    does: ({ trust }, { storageTls }) => storageTls.adopt(trust),
  },
  offerKey: {
    says: () => 'making another key for GlusterFS',
    does: async ({ as: self, renewal }, { storageTls, volume }) => {
      const offer: KeyOffer = { renewal, certificate: await storageTls.makeNext() };
      await volume.write(onVolume.keyOffer(self), JSON.stringify(offer), rootOnly);
    },
  },
  mount: {
    says: () => 'mounting the volume',
    does: (_, { mount }) => mount.mount(volumeName),
  },
  remember: {
    says: () => 'copying the settings to the local disk',
    does: ({ cluster, settings }, _, store) => store.remember(cluster, settings),
  },
  leaveSwarm: {
    says: ({ epoch }) => `leaving the Swarm, because the cluster was recovered as epoch ${epoch}`,
    does: (_, { swarm }) => swarm.leave(),
  },
  join: {
    says: (action) => `joining the Swarm as ${action.as}`,
    does: ({ as: self, material: { managers, token } }, { swarm }) =>
      swarm.join(managers, new Secret(token), self),
  },
  askToJoin: {
    says: () => 'asking a manager to add this node to the Swarm again',
    does: ({ as: ip }, { volume, clock }) => {
      const asked: JoinRequest = { atMs: clock.now() };
      const path = requestPath({ ip, wants: 'join' });
      return volume.write(path, JSON.stringify(asked), readableToAll);
    },
  },
  record: {
    says: () => 'recording the Swarm membership on the volume',
    does: ({ member }, { volume }) =>
      volume.write(onVolume.member(member.ip), JSON.stringify(member), readableToAll),
  },
  adopt: {
    says: ({ wanted }) => `adopting serving stack ${wanted.hash}`,
    does: ({ wanted }, _, store) => store.adopt(wanted),
  },
  leave: {
    says: ({ cluster }) => `leaving cluster ${cluster}`,
    does: async ({ cluster }, ports, store) => {
      await disconnect(ports);
      await store.leave(cluster);
      await removeServed(ports.local);
    },
  },
  suspend: {
    says: () => 'stopping all services, because the cluster went on without this node',
    does: async ({ former }, ports, store) => {
      await disconnect(ports);
      await store.suspend(former);
    },
  },
  resume: {
    says: () => 'returning to the cluster, which lists this node',
    does: (_action, _ports, store) => store.resume(),
  },
  blockKrill: {
    says: ({ by }) =>
      by === null
        ? 'letting Krill start here again'
        : `keeping Krill from starting here, because of ${by}`,
    does: ({ by }, { local }) =>
      by === null
        ? local.remove(paths.krillBlocked)
        : local.write(paths.krillBlocked, by, readableToAll),
  },
  forget: {
    says: () => 'deleting the data of the cluster that removed it',
    // The pool no longer lists this node, so no brick process uses the directory.
    does: async (_, { local, names, storageTls }, store) => {
      // The agent may have died before it removed them.
      await removeServed(local);
      await local.remove(paths.brick);
      await names.assign([]);
      await storageTls.close();
      await store.forget();
    },
  },
};

async function disconnect({ containers, swarm, mount }: NodePorts): Promise<void> {
  for (const { name } of await containers.list()) await containers.remove(name);
  await swarm.leave();
  await mount.unmount();
}

async function removeServed(local: NodePorts['local']): Promise<void> {
  for (const path of [paths.serving, paths.publish, paths.probeCache]) await local.remove(path);
}

const handlerOf = (action: Action): Handler<Action> => handlers[action.do];

export const describeAction = (action: Action): string => handlerOf(action).says(action);

export const perform = async (action: Action, ports: NodePorts, store: LocalStore): Promise<void> =>
  handlerOf(action).does?.(action, ports, store);
