import type { RecordSchema, WantedServing } from '@krillmanager/core';
import {
  type ClusterRecord,
  type ClusterSettings,
  clusterSchema,
  field,
  type HostFiles,
  notAMember,
  openSettings,
  paths,
  recallRecord,
  recordOf,
  rootOnly,
  servingSchema,
  settingsSchema,
} from '@krillmanager/core';

/** What this node keeps on its own disk, for when no other node answers. */
export interface Memory {
  readonly cluster: ClusterRecord | null;
  readonly settings: ClusterSettings | null;
  readonly serving: WantedServing | null;
  /** The cluster that removed this node, while the pool still lists it. */
  readonly left: string | null;
  /** Set if that cluster went on without this node while it was away. */
  readonly outlived?: true;
  /** The hash of the configuration that NGINX last loaded. */
  readonly loaded: string | null;
}

const at = (name: string): string => `${paths.local}/${name}`;

const nothing = { cluster: null, settings: null, serving: null, loaded: null } as const;

interface Departure {
  readonly cluster: string;
  readonly outlived?: true;
}

const departureSchema = recordOf<Departure>(() => ({ cluster: field.text }));

const loadedSchema = recordOf<{ readonly hash: string }>(() => ({ hash: field.text }));

/** The agent's memory: a few JSON files, each replaced as a whole. */
export function localStore(files: HostFiles) {
  const read = <T>(name: string, schema: RecordSchema<T>) => recallRecord(files, at(name), schema);
  const write = (name: string, value: unknown): Promise<void> =>
    files.write(at(name), JSON.stringify(value), rootOnly);
  const forgetCluster = async (): Promise<void> => {
    const ofTasks = ['history', 'compared', 'kept-backup'];
    for (const name of ['serving', 'settings', 'cluster', 'loaded', ...ofTasks]) {
      await files.remove(at(`${name}.json`));
    }
    for (const name of ['audit-cache', 'backup-history', 'docker-root'])
      await files.remove(at(name));
    await files.remove(paths.identity);
  };
  return {
    recall: async (): Promise<Memory> => {
      const departure = await read('left.json', departureSchema);
      const left = departure?.cluster ?? null;
      // Files that a crashed agent did not remove yet are no longer valid.
      if (left !== null)
        return { ...nothing, left, ...(departure?.outlived && { outlived: true }) };
      const settings = await read('settings.json', settingsSchema);
      return {
        cluster: await read('cluster.json', clusterSchema),
        settings: settings && openSettings(settings),
        serving: await read('serving.json', servingSchema),
        left,
        loaded: (await read('loaded.json', loadedSchema))?.hash ?? null,
      };
    },
    remember: async (cluster: ClusterRecord, settings: ClusterSettings): Promise<void> => {
      await write('settings.json', settings);
      await write('cluster.json', cluster);
    },
    /** Records the departure first, so that the agent continues it after a crash. */
    leave: async (departure: Departure): Promise<void> => {
      await write('left.json', departure);
      await forgetCluster();
    },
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
export async function recallMembership(files: HostFiles) {
  const { cluster, settings } = await localStore(files).recall();
  if (cluster === null || settings === null) throw notAMember();
  return { cluster, settings };
}

/** The same on a mirror, too. */
export async function recallSettings(files: HostFiles): Promise<ClusterSettings> {
  const { settings } = await localStore(files).recall();
  if (settings === null) throw notAMember();
  return settings;
}
