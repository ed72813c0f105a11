import type { Desired, Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { servingHash } from '../services/serving-spec.ts';
import type { Step } from './step.ts';
import { serves } from './steps/serving.ts';

/**
 * Assigns a specification to nodes that serve nothing yet, before the wait for Krill. Their
 * containers start meanwhile, and Krill's first publication is served at once.
 */
export function planFirstServing(
  { contents }: Observed,
  { nodes, serving, settings }: Desired,
): readonly Step[] {
  const unassigned = nodes.filter((ip) => contents?.wanted.get(ip) === undefined);
  if (unassigned.length === 0 || settings.stopped) return [];
  return [{ kind: 'serving.assign', nodes: unassigned, hash: servingHash(serving) }];
}

/** Whether it is useless to wait for a node now. */
export type IsUnavailable = (observed: Observed, ip: Ip) => boolean;

const isSilent: IsUnavailable = ({ facts, status }, ip) => !facts.has(ip) && !status.has(ip);

/**
 * The steps for nodes that do not serve the desired specification, one by one in the order of the
 * list. A node that is away does not delay the others: it reads its specification from the volume
 * when it is back. If its agent still answers and reports the old one, the command has not
 * succeeded yet. It waits for such a node at the end.
 */
export function planServing(
  observed: Observed,
  { nodes, serving, settings }: Desired,
  isAway: IsUnavailable = isSilent,
): readonly Step[] {
  const hash = servingHash(serving);
  const isTold = (ip: Ip): boolean => observed.contents?.wanted.get(ip) === hash;
  const away = nodes.filter((ip) => isAway(observed, ip));
  const untold = away.filter((ip) => !isTold(ip));
  const behind = nodes
    .filter((ip) => !untold.includes(ip))
    .filter((ip) => {
      const status = observed.status.get(ip);
      return !isTold(ip) || (status !== undefined && !serves(status, hash));
    })
    .toSorted((a, b) => Number(away.includes(a)) - Number(away.includes(b)));
  const stopped = settings.stopped && ({ stopped: true } as const);
  return [
    ...(untold.length > 0 ? [{ kind: 'serving.leaveWord', nodes: untold, hash } as const] : []),
    ...behind.map((node): Step => {
      const other = (observed.contents?.wanted.get(node) ?? hash) !== hash;
      return { kind: other ? 'serving.roll' : 'serving.await', node, hash, ...stopped };
    }),
  ];
}
