/**
 * A scope says what a command may change. Its `check` returns the reasons to refuse it, and
 * its `plan` the steps from the observed state to the desired one. Both are pure functions.
 */

import { type Ip, isShutOut, type UserError } from '@krillmanager/core';
import { serverWarnings } from '../checks/check-node-server.ts';
import { checkRevoked } from '../checks/check-revoked.ts';
import { preflight } from '../checks/preflight.ts';
import { planInit } from '../plans/plan-init.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Plan } from '../steps/step.ts';
import { planDrainChange } from './command-scope-drain.ts';
import {
  type AffectedServices,
  checkLocalSwarm,
  checkServiceChange,
  planServices,
} from './command-scope-services.ts';

export { type AffectedServices, checkServiceChange, planServices };

export interface CommandScope {
  readonly plan: (observed: Observed, desired: Desired) => Plan;
  readonly check: (observed: Observed, desired: Desired) => readonly UserError[];
  readonly warnings?: (observed: Observed, desired: Desired) => readonly string[];
  /** The daemons of this server that must answer. Without them the plan would be wrong. */
  readonly asks: readonly ('docker' | 'gluster')[];
  /** The agents of all nodes must answer, too, except those of these nodes. */
  readonly needsAgentsExcept?: readonly Ip[];
  /** Servers that are gone for good. The Swarm may have lost its leader with them. */
  readonly lost?: readonly Ip[];
  /**
   * The plan includes the last steps of `init`, such as saving the configuration file. Their inputs
   * (`Observed.finish`) are collected only if this is set.
   */
  readonly observesFinish?: true;
}

/** The scope of `init`, which may change any part of the cluster. */
export const everything: CommandScope = ignoringShutOut({
  plan: planInit,
  check: (observed, desired) => [
    ...preflight(observed, desired),
    ...checkRevoked(observed, desired),
  ],
  warnings: serverWarnings,
  asks: ['docker', 'gluster'],
});

/** Adds a backup as the first step, if the plan creates or replaces Krill's Swarm service. */
export const afterBackup = (scope: CommandScope): CommandScope => ({
  ...scope,
  plan: (observed, desired) => {
    const { version, steps } = scope.plan(observed, desired);
    const backup = { kind: 'backup.make', directory: desired.settings.backup.directory } as const;
    return {
      version,
      steps: steps.some(({ kind }) => kind === 'service.apply') ? [backup, ...steps] : steps,
    };
  },
});

/** The scope of `start`, `stop` and `restart`. */
export const servicesOnly = (affected: AffectedServices): CommandScope =>
  ignoringShutOut({
    plan: (observed, desired) => planServices(observed, desired, affected),
    check: (observed, desired) => checkServiceChange(observed, desired, affected),
    asks: ['docker'],
  });

/** The scope of `drain` and `undrain`, which change only the given node. */
export const drainOnly = (node: Ip): CommandScope => ({
  plan: (observed, desired) => planDrainChange(observed, desired, node),
  check: checkLocalSwarm,
  asks: ['docker'],
});

/** Lets a scope take a member that is shut out for a dead one: it is neither checked nor awaited. */
function ignoringShutOut(scope: CommandScope): CommandScope {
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
