// A node's state on its own disk. Its membership has four states:
//
// - none: `cluster` and `left` are null.
// - member: `cluster` is set. `save` leads here.
// - leaving: `left` is set. The cluster has evicted the node, and the pool still lists it. `leave`
//   leads here, and `forget` on to "none".
// - suspended: `left`, `outlived` and `former` are set. Peers report that the cluster removed the node
//   while it was away. `suspend` leads here, and `resume` back to "member".
//
// Invariant: while `left.json` exists, `load` hides all other files.
import {
  addressesSchema,
  type ClusterRecord,
  type ClusterSettings,
  clusterSchema,
  field,
  type HostFiles,
  type Ip,
  loadRecord,
  notAMember,
  openSettings,
  paths,
  type RecordOf,
  type RecordSchema,
  recordOf,
  rootOnly,
  servingSchema,
  settingsSchema,
  type WantedServing,
} from '@krillmanager/core';

/** What this node keeps on its own disk, for when no other node answers. */
export interface LocalState {
  readonly cluster: ClusterRecord | null;
  readonly settings: ClusterSettings | null;
  readonly serving: WantedServing | null;
  /** The id of the cluster that removed this node. Set while it is leaving or suspended. */
  readonly left: string | null;
  /** Set while this node is suspended. */
  readonly outlived?: true;
  /**
   * The cluster and nodes that a suspended node asks whether it is still a member. Absent in a record
   * from before 1.3.0.
   */
  readonly former?: FormerCluster;
  /** The hash of the configuration that NGINX last loaded. */
  readonly loaded: string | null;
}

const pathOf = (name: string): string => `${paths.local}/${name}`;

const noCluster = { cluster: null, settings: null, serving: null, loaded: null } as const;

export interface FormerCluster {
  /** With the epoch that did not list this node. Nodes of an older epoch cannot end the suspension. */
  readonly cluster: ClusterRecord;
  readonly nodes: readonly Ip[];
}

type Departure = RecordOf<typeof departureSchema>;
const departureSchema = recordOf(() => ({
  cluster: field.text,
  outlived: field.flag.optional().catch(true),
  former: field.object({ cluster: field.record(clusterSchema), nodes: field.ips }).optional(),
}));

const loadedSchema = recordOf(() => ({ hash: field.text }));

/** The local state is a few JSON files. Each is replaced atomically. */
export function localStore(files: HostFiles) {
  const read = <T>(name: string, schema: RecordSchema<T>) =>
    loadRecord(files, pathOf(name), schema);
  const write = (name: string, value: unknown): Promise<void> =>
    files.write(pathOf(name), JSON.stringify(value), rootOnly);
  const removeTaskFiles = async (): Promise<void> => {
    for (const name of ['history', 'compared', 'kept-backup', 'known-nodes', 'actions'])
      await files.remove(pathOf(`${name}.json`));
    for (const name of ['audit-cache', 'backup-history', 'docker-root'])
      await files.remove(pathOf(name));
  };
  const forgetCluster = async (): Promise<void> => {
    for (const name of ['serving', 'settings', 'cluster', 'loaded', 'enrolled'])
      await files.remove(pathOf(`${name}.json`));
    await removeTaskFiles();
    for (const path of [paths.restartDue, paths.identity]) await files.remove(path);
  };
  return {
    load: async (): Promise<LocalState> => {
      const departure = await read('left.json', departureSchema);
      // The other files wait for their removal, or for the node's return.
      if (departure !== null) {
        const { cluster: left, outlived, former } = departure;
        return { ...noCluster, left, ...(outlived && { outlived }), ...(former && { former }) };
      }
      const settings = await read('settings.json', settingsSchema);
      return {
        cluster: await read('cluster.json', clusterSchema),
        settings: settings && openSettings(settings),
        serving: await read('serving.json', servingSchema),
        left: null,
        loaded: (await read('loaded.json', loadedSchema))?.hash ?? null,
      };
    },
    save: async (cluster: ClusterRecord, settings: ClusterSettings): Promise<void> => {
      await write('settings.json', settings);
      await write('cluster.json', cluster);
    },
    /** The nodes of the cluster that this server is about to join, or to found. */
    enrolled: async (): Promise<readonly Ip[]> =>
      (await read('enrolled.json', addressesSchema)) ?? [],
    enrol: (nodes: readonly Ip[]): Promise<void> => write('enrolled.json', nodes),
    /** Records the departure first, so that the agent continues it after a crash. */
    leave: async (cluster: string): Promise<void> => {
      await write('left.json', { cluster } satisfies Departure);
      await forgetCluster();
    },
    /** Keeps all files, so that `resume` can undo it. */
    suspend: (former: FormerCluster): Promise<void> =>
      write('left.json', {
        cluster: former.cluster.id,
        outlived: true,
        former,
      } satisfies Departure),
    resume: (): Promise<void> => files.remove(pathOf('left.json')),
    forget: async (): Promise<void> => {
      await forgetCluster();
      await files.remove(pathOf('left.json'));
    },
    /** A task may end after the node has left. This does nothing on a member, or on a suspended one. */
    removeLateFiles: async (): Promise<void> => {
      if ((await files.read(pathOf('cluster.json'))) === null) await removeTaskFiles();
    },
    adopt: (wanted: WantedServing): Promise<void> => write('serving.json', wanted),
    loaded: (hash: string): Promise<void> => write('loaded.json', { hash }),
  };
}

export type LocalStore = ReturnType<typeof localStore>;

/** What this node knows of its cluster. @throws UserError if it has none */
export async function loadMembership(files: HostFiles) {
  const { cluster, settings } = await localStore(files).load();
  if (cluster === null || settings === null) throw notAMember();
  return { cluster, settings };
}

/** The settings of a member or a mirror. */
export async function loadSettings(files: HostFiles): Promise<ClusterSettings> {
  const { settings } = await localStore(files).load();
  if (settings === null) throw notAMember();
  return settings;
}
