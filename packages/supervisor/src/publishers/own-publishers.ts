import type { KrillApi, RepositoryStats } from '@krillmanager/krill-api';

/**
 * The CAs of this Krill, by their publishers in its repository. A CA's own name always counts: it may
 * still have objects there while it migrates to another repository.
 * @throws Error if Krill does not answer, so that no CA is taken for a customer
 */
export async function findOwnPublishers(
  api: KrillApi,
  { publishers, rsync_base: base }: RepositoryStats,
): Promise<ReadonlyMap<string, string>> {
  const cas = await api.cas();
  const caByPublisher = new Map(cas.map((ca) => [ca, ca]));
  if (Object.keys(publishers).every((name) => name === 'ta' || caByPublisher.has(name)))
    return caByPublisher;
  // A CA with objects under its own name is mapped already. Skipping those saves many calls in a large Krill.
  for (const ca of cas.filter((each) => !publishers[each]?.objects)) {
    const directory = (await api.ca(ca)).repo_info?.sia_base;
    if (directory?.startsWith(base)) caByPublisher.set(directory.slice(base.length, -1), ca);
  }
  return caByPublisher;
}

/** The publishers that own a directory. An empty one with a slash cannot publish, so its path is another's. */
export const directoryOwners = ({ publishers }: RepositoryStats): ReadonlySet<string> =>
  new Set(
    Object.keys(publishers).filter((name) => !name.includes('/') || publishers[name]?.objects),
  );
