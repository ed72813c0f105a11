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
  /** The cluster that removed this node, while the pool still lists it. */
  readonly left: string | null;
  /** Set if that cluster went on without this node while it was away. */
  readonly outlived?: true;
  /** Whom it can ask then whether it is a member after all. An agent before 1.3.0 has not kept that. */
  readonly former?: FormerCluster;
  /** The hash of the configuration that NGINX last loaded. */
  readonly loaded: string | null;
}

const at = (name: string): string => `${paths.local}/${name}`;

const nothing = { cluster: null, settings: null, serving: null, loaded: null } as const;

export interface FormerCluster {
  /** With the epoch that did not list this node. Nodes of an older one cannot take it back. */
  readonly cluster: ClusterRecord;
  readonly nodes: readonly Ip[];
}

type Departure = RecordOf<typeof departureSchema>;
const departureSchema = recordOf(() => ({
  cluster: field.text,
  outlived: field.extra<true>(),
  former: field.object({ cluster: field.record(clusterSchema), nodes: field.ips }).optional(),
}));

const loadedSchema = recordOf(() => ({ hash: field.text }));

/** The agent's memory: a few JSON files, each replaced as a whole. */
export function localStore(files: HostFiles) {
  const read = <T>(name: string, schema: RecordSchema<T>) => loadRecord(files, at(name), schema);
  const write = (name: string, value: unknown): Promise<void> =>
    files.write(at(name), JSON.stringify(value), rootOnly);
  const forgetCluster = async (): Promise<void> => {
    const ofTasks = ['history', 'compared', 'kept-backup', 'known-nodes', 'actions'];
    for (const name of ['serving', 'settings', 'cluster', 'loaded', 'enrolled', ...ofTasks]) {
      await files.remove(at(`${name}.json`));
    }
    for (const name of ['audit-cache', 'backup-history', 'docker-root'])
      await files.remove(at(name));
    for (const path of [paths.restartDue, paths.identity]) await files.remove(path);
  };
  return {
    load: async (): Promise<LocalState> => {
      const departure = await read('left.json', departureSchema);
      // The other files wait for their removal, or for the node's return.
      if (departure !== null) {
        const { cluster: left, outlived, former } = departure;
        return { ...nothing, left, ...(outlived && { outlived }), ...(former && { former }) };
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
    resume: (): Promise<void> => files.remove(at('left.json')),
    forget: async (): Promise<void> => {
      await forgetCluster();
      await files.remove(at('left.json'));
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

/** The same on a mirror, too. */
export async function loadSettings(files: HostFiles): Promise<ClusterSettings> {
  const { settings } = await localStore(files).load();
  if (settings === null) throw notAMember();
  return settings;
}
