/**
 * How plans treat members that cannot take part in a change.
 *
 * - Shut out: isolated by the cluster as degraded. Its agent answers, but cannot read the volume,
 *   and so none of its orders.
 * - Left out: it has missed an upgrade or a rollback. The programs of the cluster's release may be
 *   missing there, so it can run neither that release's containers nor its Krill.
 *
 * Invariant: a node that is left out and away keeps its assignment on the volume. An agent up to
 * 1.4.0 would adopt any other one at its return, and could not create krillsync.
 */

import { type Ip, isShutOut } from '@krillmanager/core';
import type { CommandScope } from '../scopes/command-scope.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';

/** The nodes whose assignment is from another release, and that do not report this one either. */
export function leftOutNodes(
  { contents, facts, status }: Observed,
  { nodes, self, settings, release: { release } }: Desired,
): readonly Ip[] {
  // Between the two halves of an upgrade by package, `undrain` must still let Krill run there.
  if (settings.release !== release) return [];
  const isLeftOut = (ip: Ip): boolean =>
    contents?.wanted.has(ip) === true &&
    contents.wantedRelease.get(ip) !== release &&
    (facts.get(ip) ?? status.get(ip))?.release !== release;
  return nodes.filter((ip) => ip !== self && isLeftOut(ip));
}

/** Lets a scope take a member that is shut out for a dead one: it is neither checked nor awaited. */
export function ignoringShutOut(scope: CommandScope): CommandScope {
  const { plan, check, warnings = () => [] } = scope;
  return {
    ...scope,
    plan: (observed, desired) => plan(withoutShutOut(observed, desired), desired),
    check: (observed, desired) => check(withoutShutOut(observed, desired), desired),
    warnings: (observed, desired) => warnings(withoutShutOut(observed, desired), desired),
  };
}

function withoutShutOut(observed: Observed, { nodes }: Desired): Observed {
  const { self, facts, status } = observed;
  // A new server at that address stays visible, because the plan has to readmit it.
  const isHidden = (ip: Ip): boolean =>
    ip !== self && nodes.includes(ip) && isShutOut(ip, status) && facts.get(ip)?.cluster !== null;
  const visible = <Answer>(answers: ReadonlyMap<Ip, Answer>) =>
    new Map([...answers].filter(([ip]) => !isHidden(ip)));
  return { ...observed, facts: visible(facts), status: visible(status) };
}
