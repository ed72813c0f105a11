import { hourMs, type Ip, type ShutOut } from '@krillmanager/core';
import { heartbeatTimeoutMs, type Link } from './link.ts';
import { leads, type NodeView, selfOf } from './node-view.ts';

/**
 * Which agents do work that is for the whole cluster. Each agent decides by itself. So two may be
 * chosen for a moment, and the work has to tolerate that.
 *
 * - `leader`: the one on the Swarm's leader. A mirror is its own leader.
 * - `lowest-address`: of the nodes that have the volume. This needs no Docker.
 * - `first-two`: in the list of nodes. The next one takes over from a node that is down for an hour,
 *   and at once from one whose brick is shut out, alone or with the node.
 */
export type RunsOn = 'leader' | 'lowest-address' | 'first-two';

export type IsChosen = (runsOn: RunsOn, view: NodeView) => boolean;

export function nodeChooser(
  link: Pick<Link, 'seen'>,
  monotonicMs: () => number,
  shutOut: () => ShutOut | null | undefined = () => null,
): IsChosen {
  const startedAtMs = monotonicMs();

  const hasLowestAddress = (view: NodeView): boolean => {
    const [self, others] = [selfOf(view), Object.entries(link.seen().nodes)];
    // The heartbeats have not begun.
    if (others.length === 0 && view.localState.settings?.nodes.length !== 1) return leads(view);
    if (self === null || view.volume === null) return false;
    return !others.some(
      ([ip, node]) => ip < self && node?.volume && node.seenMs <= heartbeatTimeoutMs,
    );
  };

  const isUp = (ip: Ip): boolean => {
    const node = link.seen().nodes[ip];
    return node === undefined || (node?.seenMs ?? monotonicMs() - startedAtMs) < hourMs;
  };

  const isOnVolume = (ip: Ip): boolean => {
    const subject = shutOut();
    return !subject || subject.kind === 'link' || !subject.nodes.includes(ip);
  };

  const isAmongFirstTwo = (view: NodeView): boolean => {
    const [self, nodes] = [selfOf(view), view.localState.settings?.nodes ?? []];
    if (self === null || !isOnVolume(self)) return false;
    return nodes.slice(0, nodes.indexOf(self)).filter(isUp).filter(isOnVolume).length < 2;
  };

  const rules = { leader: leads, 'lowest-address': hasLowestAddress, 'first-two': isAmongFirstTwo };
  return (runsOn, view) => rules[runsOn](view);
}
