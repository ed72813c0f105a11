import type { Agents, HostFiles, Ip, Listing, SharedFiles, VolumeFiles } from '@krillmanager/core';
import { allEnded, onVolume, rootOnly } from '@krillmanager/core';
import { loadSettings } from '@krillmanager/host';
import type { ListingScope } from '../brick/list-brick.ts';
import { findHolders } from '../compare/find-holders.ts';

interface Ports {
  readonly local: HostFiles;
  readonly files: VolumeFiles;
  readonly agents: Agents;
  readonly bricks: {
    readonly list: (node: Ip, scope: ListingScope) => Promise<Listing>;
    /** @returns the paths that it has left out */
    readonly link: (node: Ip) => Promise<readonly string[]>;
    readonly unlink: (node: Ip) => Promise<void>;
  };
}

/** Lets restored data share files with Krill's current data, by hard links in all bricks. */
export function sharedFiles({ local, files, agents, bricks }: Ports): SharedFiles {
  const holders = async () => findHolders(agents, await loadSettings(local));
  const dataPrefix = `${onVolume.krillData}/`;
  return {
    list: async (): Promise<Listing> => {
      const listOf = (node: Ip) => bricks.list(node, { only: [onVolume.krillData] });
      const [firstListing = [], ...others] = await Promise.all(
        (await holders()).holders.map(listOf),
      );
      const identicalFiles = [...firstListing].filter(([path, entry]) =>
        others.every((each) => each.get(path) === entry),
      );
      return new Map(
        identicalFiles.flatMap(([path, entry]) =>
          path.startsWith(dataPrefix) ? [[path.slice(dataPrefix.length), entry]] : [],
        ),
      );
    },
    link: async (listing) => {
      const { aheadOf } = await holders();
      // A heal would delete the names that one brick has a moment before the others.
      if ([...aheadOf.values()].some((staleNodes) => staleNodes?.length !== 0))
        throw new Error('a brick is healing');
      // An arbiter has the names, too.
      const nodes = [...aheadOf.keys()];
      const lines = [...listing].map(([path, entry]) => `${entry.split(' ')[0]} ${path}`);
      await files.write(onVolume.restoreLinks, lines.join('\n'), rootOnly);
      const linkJobs = nodes.map(bricks.link);
      await allEnded(linkJobs).finally(() => files.remove(onVolume.restoreLinks));
      const [skippedPaths = [], ...others] = await Promise.all(linkJobs);
      if (others.some((each) => each.join() !== skippedPaths.join()))
        throw new Error('the bricks have linked different files');
      return new Set(listing.keys()).difference(new Set(skippedPaths));
    },
    unlink: async () => {
      // A brick that is down loses the links in its heal.
      await Promise.allSettled((await loadSettings(local)).nodes.map(bricks.unlink));
    },
  };
}
