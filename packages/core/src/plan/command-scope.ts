import type { Desired, Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { isShutOut, shutOutIn } from '../model/node-status.ts';
import { finding, UserError } from '../model/user-error.ts';
import { canonicalJson } from '../services/container-spec.ts';
import { checkRelease, serverWarnings } from './check-node.ts';
import { planKrillSecrets } from './plan-custom-settings.ts';
import { planInit } from './plan-init.ts';
import { hasKrillInitFailed, planKrillService } from './plan-krill.ts';
import { planKrillEvacuation, planLabels } from './plan-members.ts';
import { type IsUnavailable, planServing } from './plan-serving.ts';
import { checkManager, preflight } from './preflight.ts';
import type { Plan, Step } from './step.ts';

/** The plan of a command, and what the command needs for it. */
export interface CommandScope {
  readonly plan: (observed: Observed, desired: Desired) => Plan;
  readonly check: (observed: Observed, desired: Desired) => readonly UserError[];
  readonly warnings?: (observed: Observed, desired: Desired) => readonly string[];
  /** The daemons of this server that must answer. Without them the plan would be wrong. */
  readonly asks: readonly ('docker' | 'gluster')[];
  /** The agents of all nodes must answer, too. */
  readonly asksAgents?: true;
  /** Servers that are gone for good. The Swarm may have lost its leader with them. */
  readonly lost?: readonly Ip[];
  /** The plan needs `Observed.finish`. */
  readonly finishes?: true;
}

export const everything: CommandScope = {
  plan: planInit,
  check: preflight,
  warnings: serverWarnings,
  asks: ['docker', 'gluster'],
};

/** A backup comes first, if the plan starts another Krill. */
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

export const servicesOnly = (touched: AffectedServices): CommandScope => ({
  plan: (observed, desired) => planServices(observed, desired, touched),
  check: (observed, desired) => checkServiceChange(observed, desired, touched),
  asks: ['docker'],
});

/**
 * For `drain` and `undrain`, which change this node and nothing else.
 * @param mayReadmit whether a shut-out of the node ends, too
 */
export const drainOnly = (node: Ip, mayReadmit = false): CommandScope => ({
  plan: (observed, desired) => planDrained(observed, desired, node, mayReadmit),
  check: checkHere,
  asks: ['docker'],
});

export interface AffectedServices {
  readonly krill: boolean;
}

/** Checks only what the command needs. Other faults do not stop it for the nodes that answer. */
export function checkServiceChange(
  observed: Observed,
  desired: Desired,
  { krill }: AffectedServices,
) {
  const here = checkHere(observed);
  if (here.length > 0 || desired.settings.stopped) return here;
  // The services start from this server's release, so the others must have it too.
  const releases = desired.nodes.flatMap((ip) => {
    const facts = observed.facts.get(ip);
    return facts === undefined ? [] : checkRelease(ip, facts, observed, desired);
  });
  return [...releases, ...(krill ? checkInitialisation(observed) : [])];
}

/** If the Swarm does not answer, a plan would treat Krill as stopped. */
function checkHere(observed: Observed): readonly UserError[] {
  const { self, facts, swarm } = observed;
  if (facts.get(self)?.docker === null) {
    const hint = 'run "systemctl start docker" here, or the command on another manager';
    return finding(`Docker does not answer on ${self}`, { hint });
  }
  if (swarm.state === 'active' || swarm.state === 'locked') return checkManager(observed);
  const hint = 'run the command on another manager; "krillmanager init" here says what is missing';
  return finding(`this server, ${self}, is not in its Docker Swarm`, { hint });
}

/** Without Krill's service, reports of a dead initialisation may be outdated. */
function checkInitialisation(observed: Observed): readonly UserError[] {
  const runs = observed.services.some(({ name }) => name === 'krill');
  if (!runs || !hasKrillInitFailed(observed)) return [];
  return finding("Krill's initialisation was interrupted and cannot be resumed", {
    hint: 'run "krillmanager init": it offers to start over',
  });
}

/**
 * The steps of `start`, `stop` and `restart`. They change the services of the existing cluster and
 * nothing else.
 * @throws UserError if the volume cannot be read, because an empty plan would look like success
 */
export const planServices = (
  observed: Observed,
  desired: Desired,
  { krill }: AffectedServices,
): Plan => ({
  version: 1,
  steps: [
    ...planSettings(observed, desired),
    ...(krill
      ? [...planKrillSecrets(observed, desired), ...planKrillService(observed, desired)]
      : []),
    ...planServing(observed, desired, isAway),
  ],
});

function planSettings({ contents, agentEnabled }: Observed, desired: Desired): readonly Step[] {
  const { settings, self } = desired;
  if (contents === null) throw unreadable('the volume cannot be read here');
  if (contents.cluster === null) throw unreadable('the volume has no record of its cluster');
  const isPublished = canonicalJson(contents.settings) === canonicalJson(settings);
  return [
    // The agent also applies the settings on this server.
    ...(agentEnabled ? [] : [{ kind: 'agent.enable', node: self } as const]),
    ...(isPublished ? [] : [{ kind: 'settings.publish', settings } as const]),
  ];
}

/** A node that is off learns from the volume when it is back. */
function planDrained(observed: Observed, desired: Desired, node: Ip, mayReadmit: boolean): Plan {
  const isDrained = desired.settings.drained?.includes(node) === true;
  // A node that stays shut out cannot read the volume either.
  const status =
    isShutOut(node, observed.status) && !mayReadmit ? undefined : observed.status.get(node);
  const follows = status === undefined || (status.drained ?? false) === isDrained;
  const readmits = mayReadmit && shutOutIn(observed.status)?.nodes.includes(node);
  const krill = isDrained ? planKrillEvacuation(observed, desired) : planLabels(observed, desired);
  return {
    version: 1,
    steps: [
      ...planSettings(observed, desired),
      ...(readmits ? [{ kind: 'node.readmit', node } as const] : []),
      ...(follows ? [] : [{ kind: isDrained ? 'node.drain' : 'node.undrain', node } as const]),
      ...krill.filter((step) => 'node' in step && step.node === node),
    ],
  };
}

/** The node's agent, Docker or volume is silent. Without the volume, the status lists no copies. */
const isAway: IsUnavailable = ({ self, status, facts }, ip) =>
  ip !== self && (status.get(ip)?.copies === undefined || facts.get(ip)?.docker === null);

const unreadable = (message: string): UserError =>
  new UserError(message, { hint: 'see "krillmanager status", then run the command again' });
