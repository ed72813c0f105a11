import type { Agents, ClusterSettings } from '@krillmanager/core';
import {
  type Answers,
  hasFault,
  type Ip,
  replicaState,
  statusOfAll,
  UserError,
} from '@krillmanager/core';

/**
 * Finds the holders: the nodes whose bricks have content, which an arbiter lacks. `aheadOf` lists, for each brick,
 * those that lack some of its changes.
 * @throws UserError unless all bricks answer, and have finished their first heal
 */
export async function findHolders(agents: Agents, settings: ClusterSettings) {
  const answers = await statusOfAll(settings.nodes, agents);
  const completeNodes = settings.nodes.filter((ip) => answers.get(ip)?.brick?.complete);
  const brickCount = Math.max(1, ...[...answers.values()].map(({ copyCount = 3 }) => copyCount));
  if (completeNodes.length === brickCount) {
    const aheadOf = new Map(
      completeNodes.map((ip) => [ip, answers.get(ip)?.brick?.aheadOf ?? null]),
    );
    return {
      holders: completeNodes.filter((ip) => ip !== settings.storage.arbiter),
      aheadOf,
      answers,
    };
  }
  throw new UserError(
    `only ${completeNodes.length} of ${brickCount} bricks are complete and answer`,
    {
      hint: 'nothing was compared; see "krillmanager status"',
    },
  );
}

/**
 * Why this brick may differ from the others without being corrupt; null if there is no such reason.
 * @param mayBeBehind missed changes are no such reason, because GlusterFS will not heal the file by itself
 */
export function whyUnsettled(node: Ip, answers: Answers, mayBeBehind: boolean): string | null {
  const statuses = [...answers.values()];
  // Each agent decides for itself, so they can disagree for a moment.
  if (statuses.some(({ shutOut }) => shutOut?.nodes.includes(node))) return 'is shut out';
  const { storage = 'down' } = answers.get(node) ?? {};
  if (storage !== 'ok' && storage !== 'healing') return 'is down or cut off';
  const state = replicaState(node, answers);
  const isKnown = statuses.every(({ brick }) => brick?.aheadOf !== null);
  if (!isKnown || (state !== 'good' && state !== 'behind')) return 'is in an unknown state';
  return state === 'behind' && !mayBeBehind ? 'is behind' : null;
}

export const isHealStuck = (answers: Answers): boolean =>
  [...answers.values()].some((status) => hasFault(status, 'copies-not-healing'));
