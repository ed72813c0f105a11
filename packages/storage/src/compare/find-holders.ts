import type { Agents, ClusterSettings } from '@krillmanager/core';
import { statusOfAll, UserError } from '@krillmanager/core';

/** The nodes whose bricks have data. @throws UserError unless all of them answer, and are complete */
export async function findHolders(agents: Agents, settings: ClusterSettings) {
  const answers = await statusOfAll(settings.nodes, agents);
  const complete = settings.nodes.filter((ip) => answers.get(ip)?.brick?.complete);
  const wanted = Math.max(1, ...[...answers.values()].map(({ copyCount = 3 }) => copyCount));
  if (complete.length === wanted) {
    const aheadOf = new Map(complete.map((ip) => [ip, answers.get(ip)?.brick?.aheadOf ?? null]));
    const isMixed = new Set(complete.map((ip) => answers.get(ip)?.release)).size > 1;
    return { holders: complete.filter((ip) => ip !== settings.storage.arbiter), aheadOf, isMixed };
  }
  throw new UserError(`only ${complete.length} of ${wanted} bricks are complete and answer`, {
    hint: 'nothing was compared; see "krillmanager status"',
  });
}
