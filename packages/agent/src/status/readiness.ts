import type { Serving, StatusSources } from './status-sources.ts';

type ReadySources = Serving & Pick<StatusSources, 'foreign' | 'faults'>;

export const isReached = ({ content }: Serving): boolean =>
  content.httpProblem === null && content.rsyncProblem === null;

/** Old content is better than none, as long as some of it is valid. */
export const isReady = (sources: ReadySources): boolean =>
  isReached(sources) &&
  sources.foreign !== true &&
  !sources.faults?.some(({ code }) => code === 'node-aside' || code === 'serving-port-taken') &&
  (!sources.ageing?.expired || leadsToKrill(sources));

/** If content has expired everywhere, publishers still need a node through which they can renew it. */
const leadsToKrill = ({ krillAnswers, faults = [] }: ReadySources): boolean =>
  krillAnswers && !faults.some(({ code }) => code === 'node-behind');
