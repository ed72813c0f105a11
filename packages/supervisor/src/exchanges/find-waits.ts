import { ifAnswered, type KrillApi } from '@krillmanager/krill-api';
import { type Exchange, readExchange, readRunningTasks } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';

export interface ExchangingKrill {
  readonly api: KrillApi;
  readonly paths: Pick<KrillPaths, 'data'>;
  /** Krill makes no request for a parent or repository below this URI. */
  readonly serviceUri: string;
}

/** The remote side of an exchange, which is a CA's request to its parent or its repository. */
export interface Remote {
  readonly ca: string;
  /** Undefined for the CA's repository. */
  readonly parent: string | undefined;
  readonly host: string;
}

export interface Wait extends Remote {
  /** The name of the task's file. Each attempt has a new one. */
  readonly task: string;
}

/** The remote side of an exchange. Null if that is this Krill itself, or if Krill does not answer. */
export async function findRemote(
  { api, serviceUri }: ExchangingKrill,
  { ca, parent: namedParent, resourceClass, isFormer }: Exchange,
): Promise<Remote | null> {
  // Krill's API has only the current repository.
  if (isFormer) return { ca, parent: undefined, host: 'its former server' };
  const lookUp = async (): Promise<Remote | null> => {
    // undefined: the exchange is with the repository. '': the resource class is gone, so its parent is unknown.
    const parent =
      namedParent ??
      (resourceClass && ((await api.ca(ca)).resource_classes[resourceClass]?.parent_handle ?? ''));
    if (parent === '') return null;
    const { service_uri: uri } =
      parent === undefined
        ? (await api.repository(ca)).contact.server_info
        : await api.parent(ca, parent);
    return uri.startsWith(serviceUri) ? null : { ca, parent, host: new URL(uri).host };
  };
  return await ifAnswered(lookUp());
}

/**
 * Finds Krill's unanswered requests. Its API reports a request only once it has failed, but the
 * request's task stays among the running ones.
 * @returns a function that gives the requests that were already open at its last call
 */
export function waitFinder(krill: ExchangingKrill): () => Promise<readonly Wait[]> {
  let lastNames = new Set<string>();
  return async () => {
    const tasks = await readRunningTasks(krill.paths.data);
    const lastingTasks = tasks.filter(({ name }) => lastNames.has(name));
    lastNames = new Set(tasks.map(({ name }) => name));
    const waits: Wait[] = [];
    for (const task of lastingTasks) {
      const exchange = await readExchange(krill.paths.data, 'runningTasks', task);
      const remote = exchange && (await findRemote(krill, exchange));
      if (remote) waits.push({ ...remote, task: task.name });
    }
    return waits;
  };
}
