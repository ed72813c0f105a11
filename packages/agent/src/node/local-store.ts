import {
  type ClusterRecord,
  type ClusterSettings,
  type HostFiles,
  openSettings,
  paths,
  rootOnly,
} from '@krillmanager/core';
import { recallJson } from '@krillmanager/host';
import type { Memory, WantedServing } from './view.ts';

const at = (name: string): string => `${paths.local}/${name}`;

const nothing = { cluster: null, settings: null, serving: null, loaded: null } as const;

interface Departure {
  readonly cluster: string;
  readonly outlived?: true;
}

/** The agent's memory: a few JSON files, each replaced as a whole. */
export function localStore(files: HostFiles) {
  const read = <T>(name: string): Promise<T | null> => recallJson<T>(files, at(name));
  const write = (name: string, value: unknown): Promise<void> =>
    files.write(at(name), JSON.stringify(value), rootOnly);
  const forgetCluster = async (): Promise<void> => {
    for (const name of ['serving', 'settings', 'cluster', 'loaded', 'history', 'compared']) {
      await files.remove(at(`${name}.json`));
    }
    await files.remove(paths.identity);
  };
  return {
    recall: async (): Promise<Memory> => {
      const departure = await read<Departure>('left.json');
      const left = departure?.cluster ?? null;
      // Files that a crashed agent did not remove yet are no longer valid.
      if (left !== null)
        return { ...nothing, left, ...(departure?.outlived && { outlived: true }) };
      const settings = await read<object>('settings.json');
      return {
        cluster: await read<ClusterRecord>('cluster.json'),
        settings: settings && openSettings(settings),
        serving: await read<WantedServing>('serving.json'),
        left,
        loaded: (await read<{ hash: string }>('loaded.json'))?.hash ?? null,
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
