import { stat } from 'node:fs/promises';
import type { ContainerSpec } from '@krillmanager/core';

type Mounts = ContainerSpec['mounts'];

/** Leaves out the mounts whose condition this server does not meet. If a source vanishes later, the start fails, and `apply` makes a new container. */
export async function availableMounts(mounts: Mounts): Promise<Mounts> {
  const isAvailable = async (mount: Mounts[number]): Promise<boolean> => {
    if (mount.type !== 'bind' || mount.ifOnDiskOf === undefined) return true;
    return Promise.all([stat(mount.source), stat(mount.ifOnDiskOf)]).then(
      ([source, other]) => source.dev === other.dev,
      () => false,
    );
  };
  const verdicts = await Promise.all(mounts.map(isAvailable));
  return mounts.filter((_, at) => verdicts[at]);
}
