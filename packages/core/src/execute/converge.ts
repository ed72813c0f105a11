import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { exitCodes, UserError } from '../model/user-error.ts';
import type { CommandScope } from '../plan/command-scope.ts';
import type { Plan, Step } from '../plan/step.ts';
import { agentUnit } from '../policy.ts';
import { canonicalJson } from '../services/container-spec.ts';

export interface Convergence {
  readonly scope: CommandScope;
  readonly desired: Desired;
  readonly look: () => Promise<Observed>;
  /** Throws if a server is not ready. */
  readonly check: (observed: Observed) => void;
  readonly run: (plan: Plan) => Promise<void>;
}

export interface Converged {
  readonly done: number;
  /** The steps that remain after another observation; empty if the cluster is as desired. */
  readonly left: Plan;
}

/** Steps that only wait, or speed up what happens anyway, e.g. glusterd starting its bricks. */
const waiting: readonly Step['kind'][] = [
  'krill.await',
  'member.await',
  'peers.await',
  'serving.await',
  'volume.restartBricks',
];

/** A wait may be needed again, although it has helped. */
const changesOf = ({ steps }: Plan): readonly string[] =>
  steps.filter(({ kind }) => !waiting.includes(kind)).map(canonicalJson);

/** An ACME server limits failed orders. After one attempt, the agents go on. */
const withoutRepeatedOrder = (plan: Plan, tried: ReadonlySet<string>): Plan => ({
  ...plan,
  steps: plan.steps.filter((step) => step.kind !== 'acme.order' || !tried.has(canonicalJson(step))),
});

/** More plans than a cluster needs. It ends a run whose steps change each time. */
const maxPlans = 5;

/**
 * Observes, plans, executes and observes again, until no steps are left or some did not help. Steps
 * may be new after a run: the contents of an unmounted volume are unknown, and a server whose
 * daemons restart shows its needs late. Waits come back if Swarm moves Krill at that moment, or if a node
 * has just booted.
 */
export async function converge(convergence: Convergence): Promise<Converged> {
  const { desired, look, check, run, scope } = convergence;
  const tried = new Set<string>();
  let done = 0;
  let observed = await look();
  check(observed);
  let plan = scope.plan(observed, desired);
  for (let plans = 1; plan.steps.length > 0 && plans <= maxPlans; plans += 1) {
    await run(plan);
    for (const change of changesOf(plan)) tried.add(change);
    done += plan.steps.length;
    const wasUnreadable = isVolumeUnreadable(observed);
    observed = requireAnswers(await look(), scope);
    if (scope.asksAgents) requireAgents(observed, desired);
    if (wasUnreadable) check(observed);
    plan = withoutRepeatedOrder(scope.plan(observed, desired), tried);
    if (changesOf(plan).some((change) => tried.has(change))) break;
  }
  return { done, left: plan };
}

/**
 * If Docker or glusterd does not answer, a plan would create again what exists.
 * @throws UserError that names the silent daemons
 */
function requireAnswers(observed: Observed, { asks }: CommandScope): Observed {
  const { self, facts } = observed;
  const silent = asks.filter((daemon) => facts.get(self)?.[daemon] === null);
  if (silent.length === 0) return observed;
  const who = silent.map((daemon) => daemonNames[daemon]).join(' and ');
  throw new UserError(`${who} does not answer on ${self}, so the remaining steps are unknown`, {
    hint: `see "systemctl status docker glusterd" here, then run the same command again`,
    exitCode: exitCodes.notConverged,
  });
}

/** @throws UserError that names the nodes whose state is unknown */
function requireAgents({ status }: Observed, { nodes }: Desired): void {
  const silent = nodes.filter((ip) => !status.has(ip)).join(', ');
  if (silent === '') return;
  throw new UserError(
    `the agent does not answer on ${silent}, so the remaining steps are unknown`,
    {
      hint: `see "systemctl status ${agentUnit}" there, then run the same command again`,
      exitCode: exitCodes.notConverged,
    },
  );
}

const daemonNames = { docker: 'Docker', gluster: 'glusterd' } as const;
