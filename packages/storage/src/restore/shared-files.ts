import type { Agents, HostFiles, Ip, Listing, SharedFiles, VolumeFiles } from '@krillmanager/core';
import { allEnded, onVolume, rootOnly } from '@krillmanager/core';
import { recallSettings } from '@krillmanager/host';
import type { ClusterBricks } from '../compare/brick-routes.ts';
import { findHolders } from '../compare/find-holders.ts';

interface Ports {
  readonly local: HostFiles;
  readonly files: VolumeFiles;
  readonly agents: Agents;
  readonly bricks: Pick<ClusterBricks, 'list' | 'link' | 'unlink'>;
}

/** Lets restored data share files with Krill's present data, in all bricks. */
export function sharedFiles({ local, files, agents, bricks }: Ports): SharedFiles {
  const holders = async () => findHolders(agents, await recallSettings(local));
  const inData = `${onVolume.krillData}/`;
  return {
    list: async (): Promise<Listing> => {
      const listOf = (node: Ip) => bricks.list(node, { only: [onVolume.krillData] });
      const [first = [], ...others] = await Promise.all((await holders()).holders.map(listOf));
      const agreed = [...first].filter(([path, it]) =>
        others.every((each) => each.get(path) === it),
      );
      return new Map(
        agreed.flatMap(([path, it]) =>
          path.startsWith(inData) ? [[path.slice(inData.length), it]] : [],
        ),
      );
    },
    link: async (wanted) => {
      const { aheadOf } = await holders();
      // A heal would delete the names that one brick has a moment before the others.
      if ([...aheadOf.values()].some((behind) => behind?.length !== 0))
        throw new Error('a brick is healing');
      // An arbiter has the names, too.
      const nodes = [...aheadOf.keys()];
      const lines = [...wanted].map(([path, entry]) => `${entry.split(' ')[0]} ${path}`);
      await files.write(onVolume.restoreLinks, lines.join('\n'), rootOnly);
      const linking = nodes.map(bricks.link);
      await allEnded(linking).finally(() => files.remove(onVolume.restoreLinks));
      const [left = [], ...others] = await Promise.all(linking);
      if (others.some((each) => each.join() !== left.join()))
        throw new Error('the bricks have linked different files');
      return new Set(wanted.keys()).difference(new Set(left));
    },
    unlink: async () => {
      // A brick that is down loses them in its heal.
      await Promise.allSettled((await recallSettings(local)).nodes.map(bricks.unlink));
    },
  };
}
