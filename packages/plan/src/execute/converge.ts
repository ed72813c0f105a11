/**
 * The main loop of a command that changes the cluster: observe, plan, execute, and repeat.
 *
 * The cluster has converged when a fresh observation gives an empty plan. One plan is not always
 * enough: the contents of an unmounted volume are unknown, a server whose daemons restart shows
 * late what it needs, and Krill may fail over meanwhile.
 *
 * Invariant: a later plan never repeats a change. If an executed change is planned again, it has
 * not helped, and the loop stops. Only waiting steps may be repeated.
 */

import { agentUnit, canonicalJson, exitCodes, type Ip, UserError } from '@krillmanager/core';
import type { CommandScope } from '../scopes/command-scope.ts';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';

export interface Convergence {
  readonly scope: CommandScope;
  readonly desired: Desired;
  readonly observe: () => Promise<Observed>;
  /** Throws if a server is not ready. */
  readonly check: (observed: Observed) => void;
  readonly run: (plan: Plan, observed: Observed) => Promise<void>;
}

export interface Converged {
  /** The number of executed steps. */
  readonly done: number;
  /** The steps that remain after another observation; empty if the cluster is as desired. */
  readonly left: Plan;
}

/**
 * Steps that only wait, or speed up what happens anyway, e.g. glusterd starting its bricks. An
 * enrolment is planned until its server has joined.
 */
const waitingKinds: readonly Step['kind'][] = [
  'firewall.open',
  'node.enrol',
  'krill.await',
  'member.await',
  'peers.await',
  'serving.await',
  'volume.restartBricks',
];

/** The steps that change something, as strings that can be compared between plans. */
const changesOf = ({ steps }: Plan): readonly string[] =>
  steps.filter(({ kind }) => !waitingKinds.includes(kind)).map(canonicalJson);

/** ACME servers rate-limit failed orders. So a command orders once, and the agents retry later. */
const withoutRepeatedAcmeOrder = (plan: Plan, executedChanges: ReadonlySet<string>): Plan => ({
  ...plan,
  steps: plan.steps.filter(
    (step) => step.kind !== 'acme.order' || !executedChanges.has(canonicalJson(step)),
  ),
});

/** More plans than any cluster needs. It ends a run that gets different steps each time. */
const maxPlans = 5;

export async function converge(convergence: Convergence): Promise<Converged> {
  const { desired, observe, check, run, scope } = convergence;
  const executedChanges = new Set<string>();
  let stepCount = 0;
  let observed = await observe();
  check(observed);
  let plan = scope.plan(observed, desired);
  for (let round = 1; plan.steps.length > 0 && round <= maxPlans; round += 1) {
    await run(plan, observed);
    for (const change of changesOf(plan)) executedChanges.add(change);
    stepCount += plan.steps.length;
    const wasUnreadable = isVolumeUnreadable(observed);
    observed = requireDaemons(await observe(), scope);
    if (scope.needsAgentsExcept) requireAgents(observed, desired, scope.needsAgentsExcept);
    // The earlier check could not see the contents of the volume.
    if (wasUnreadable) check(observed);
    plan = withoutRepeatedAcmeOrder(scope.plan(observed, desired), executedChanges);
    if (changesOf(plan).some((change) => executedChanges.has(change))) break;
  }
  return { done: stepCount, left: plan };
}

/**
 * If Docker or glusterd does not answer, a plan would create again what exists.
 * @throws UserError that names the silent daemons
 */
function requireDaemons(observed: Observed, { asks: requiredDaemons }: CommandScope): Observed {
  const { self, facts } = observed;
  const silentDaemons = requiredDaemons.filter((daemon) => facts.get(self)?.[daemon] === null);
  if (silentDaemons.length === 0) return observed;
  const names = silentDaemons.map((daemon) => daemonNames[daemon]).join(' and ');
  throw new UserError(`${names} does not answer on ${self}, so the remaining steps are unknown`, {
    hint: `see "systemctl status docker glusterd" here, then run the same command again`,
    exitCode: exitCodes.notConverged,
  });
}

/** @throws UserError that names the nodes whose state is unknown */
function requireAgents({ status }: Observed, { nodes }: Desired, except: readonly Ip[]): void {
  const silentNodes = nodes.filter((ip) => !status.has(ip) && !except.includes(ip)).join(', ');
  if (silentNodes === '') return;
  throw new UserError(
    `the agent does not answer on ${silentNodes}, so the remaining steps are unknown`,
    {
      hint: `see "systemctl status ${agentUnit}" there, then run the same command again`,
      exitCode: exitCodes.notConverged,
    },
  );
}

const daemonNames = { docker: 'Docker', gluster: 'glusterd' } as const;
