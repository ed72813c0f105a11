import type { Agents, ClusterSettings, HostFiles } from '@krillmanager/core';
import { type Ip, type Listing, statusOfAll, UserError } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';

/** The nodes whose bricks have data. @throws UserError unless all of them answer, and are complete */
export async function findHolders(agents: Agents, settings: ClusterSettings) {
  const answers = await statusOfAll(settings.nodes, agents);
  const complete = settings.nodes.filter((ip) => answers.get(ip)?.brick?.complete);
  const wanted = Math.max(1, ...[...answers.values()].map(({ copyCount = 3 }) => copyCount));
  if (complete.length === wanted) {
    const aheadOf = new Map(complete.map((ip) => [ip, answers.get(ip)?.brick?.aheadOf ?? null]));
    return { holders: complete.filter((ip) => ip !== settings.storage.arbiter), aheadOf };
  }
  throw new UserError(`only ${complete.length} of ${wanted} bricks are complete and answer`, {
    hint: 'nothing was compared; see "krillmanager status"',
  });
}

/** The files that are equal on all bricks. @throws unless all bricks are complete, and answer */
export async function listAgreedFiles(
  { local }: { readonly local: HostFiles },
  agents: Agents,
  list: (node: Ip) => Promise<Listing>,
): Promise<Listing> {
  const { settings } = await localStore(local).recall();
  const holders = settings === null ? [] : (await findHolders(agents, settings)).holders;
  const [first = [], ...others] = await Promise.all(holders.map(list));
  return new Map([...first].filter(([path, it]) => others.every((each) => each.get(path) === it)));
}
