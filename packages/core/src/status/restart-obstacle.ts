import type { Answers } from './node-status.ts';

/**
 * Why no repair may stop Krill now; null if one may. A repair only stops Krill, and relies on the Swarm's leader to start the next.
 * The fence and the kill of a hanging Krill do not ask, because that Krill is of no use.
 */
export function restartObstacle(answers: Answers): string | null {
  const statuses = [...answers.values()];
  if (statuses.some(({ leadsSwarm }) => leadsSwarm)) return null;
  const runsKrill = statuses.some(({ parts }) =>
    parts.some(({ name, running }) => name === 'krill' && running),
  );
  return runsKrill || statuses.length === 0
    ? 'the Swarm has no leader that could start Krill again'
    : null;
}
