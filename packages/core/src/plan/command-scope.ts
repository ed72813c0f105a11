/**
 * A scope says what a command may change. It has a `check`, which returns the reasons to refuse the
 * command, and a `plan`, which returns the steps from the observed state to the desired one. Both
 * are pure functions. This file has the scopes of `init`, `start`, `stop`, `restart`, `drain` and
 * `undrain`.
 *
 * `facts` and `status` are the reports of the agents that answer. `contents` has the records on the
 * shared volume. Settings are "published" by writing them there, where every agent reads them.
 */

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

export interface CommandScope {
  readonly plan: (observed: Observed, desired: Desired) => Plan;
  readonly check: (observed: Observed, desired: Desired) => readonly UserError[];
  readonly warnings?: (observed: Observed, desired: Desired) => readonly string[];
  /** The daemons of this server that must answer. Without them the plan would be wrong. */
  readonly asks: readonly ('docker' | 'gluster')[];
  /** The agents of all nodes must answer, too. */
  readonly needsAllAgents?: true;
  /** Servers that are gone for good. The Swarm may have lost its leader with them. */
  readonly lost?: readonly Ip[];
  /**
   * The plan includes the last steps of `init`, such as saving the configuration file. Their inputs
   * (`Observed.finish`) are collected only if this is set.
   */
  readonly observesFinish?: true;
}

/** The scope of `init`, which may change any part of the cluster. */
export const everything: CommandScope = {
  plan: planInit,
  check: preflight,
  warnings: serverWarnings,
  asks: ['docker', 'gluster'],
};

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
export const servicesOnly = (affected: AffectedServices): CommandScope => ({
  plan: (observed, desired) => planServices(observed, desired, affected),
  check: (observed, desired) => checkServiceChange(observed, desired, affected),
  asks: ['docker'],
});

/**
 * The scope of `drain` and `undrain`, which change only the given node.
 * @param mayReadmit whether to readmit the node if the cluster has shut it out (isolated it as
 * degraded)
 */
export const drainOnly = (node: Ip, mayReadmit = false): CommandScope => ({
  plan: (observed, desired) => planDrainChange(observed, desired, node, mayReadmit),
  check: checkLocalSwarm,
  asks: ['docker'],
});

export interface AffectedServices {
  /** Whether the command also covers Krill, besides the services that run on each node. */
  readonly krill: boolean;
}

/** Checks only what a start or stop needs, so that these also work on an unhealthy cluster. */
export function checkServiceChange(
  observed: Observed,
  desired: Desired,
  { krill }: AffectedServices,
) {
  const localErrors = checkLocalSwarm(observed);
  if (localErrors.length > 0 || desired.settings.stopped) return localErrors;
  // The services start from this server's release, so the others must have it too.
  const releaseErrors = desired.nodes.flatMap((ip) => {
    const facts = observed.facts.get(ip);
    return facts === undefined ? [] : checkRelease(ip, facts, observed, desired);
  });
  return [...releaseErrors, ...(krill ? checkInitialisation(observed) : [])];
}

/** This server must be a working Swarm manager. Otherwise the plan would take Krill for stopped. */
function checkLocalSwarm(observed: Observed): readonly UserError[] {
  const { self, facts, swarm } = observed;
  if (facts.get(self)?.docker === null) {
    const hint = 'run "systemctl start docker" here, or the command on another manager';
    return finding(`Docker does not answer on ${self}`, { hint });
  }
  if (swarm.state === 'active' || swarm.state === 'locked') return checkManager(observed);
  const hint = 'run the command on another manager; "krillmanager init" here says what is missing';
  return finding(`this server, ${self}, is not in its Docker Swarm`, { hint });
}

/** Refuses after a failed initialisation. Without Krill's service, such reports may be outdated. */
function checkInitialisation(observed: Observed): readonly UserError[] {
  const hasKrillService = observed.services.some(({ name }) => name === 'krill');
  if (!hasKrillService || !hasKrillInitFailed(observed)) return [];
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
    ...planServing(observed, desired, isUnavailable),
  ],
});

function planSettings({ contents, agentEnabled }: Observed, desired: Desired): readonly Step[] {
  const { settings, self } = desired;
  if (contents === null) throw volumeError('the volume cannot be read here');
  if (contents.cluster === null) throw volumeError('the volume has no record of its cluster');
  const isPublished = canonicalJson(contents.settings) === canonicalJson(settings);
  return [
    // The agent also applies the settings on this server.
    ...(agentEnabled ? [] : [{ kind: 'agent.enable', node: self } as const]),
    ...(isPublished ? [] : [{ kind: 'settings.publish', settings } as const]),
  ];
}

function planDrainChange(
  observed: Observed,
  desired: Desired,
  node: Ip,
  mayReadmit: boolean,
): Plan {
  // A shut-out isolates a whole node, its brick, or a link between two nodes. Readmission applies
  // to all three kinds. `isShutOut` means only the first: that node cannot read the new settings.
  const needsReadmission = mayReadmit && shutOutIn(observed.status)?.nodes.includes(node);
  const staysShutOut = !mayReadmit && isShutOut(node, observed.status);
  return {
    version: 1,
    steps: [
      ...planSettings(observed, desired),
      ...(needsReadmission ? [{ kind: 'node.readmit', node } as const] : []),
      ...(staysShutOut ? [] : planDrainWait(observed, desired, node)),
      ...planKrillPlacement(observed, desired, node),
    ],
  };
}

const shouldBeDrained = (node: Ip, { settings }: Desired): boolean =>
  settings.drained?.includes(node) === true;

function planDrainWait(observed: Observed, desired: Desired, node: Ip): readonly Step[] {
  const status = observed.status.get(node);
  // A node that is off is not waited for. It reads the settings when it is back.
  if (status === undefined) return [];
  const isDrained = status.drained ?? false;
  if (isDrained === shouldBeDrained(node, desired)) return [];
  return [{ kind: isDrained ? 'node.undrain' : 'node.drain', node }];
}

/** A Swarm label decides whether Krill may run on a node. */
function planKrillPlacement(observed: Observed, desired: Desired, node: Ip): readonly Step[] {
  const steps = shouldBeDrained(node, desired)
    ? planKrillEvacuation(observed, desired)
    : planLabels(observed, desired);
  return steps.filter((step) => 'node' in step && step.node === node);
}

/** Another node's agent, Docker or volume is down. */
const isUnavailable: IsUnavailable = ({ self, status, facts }, ip) => {
  if (ip === self) return false;
  // `copies` lists the bricks to which the node's GlusterFS client is connected.
  const reportsVolume = status.get(ip)?.copies !== undefined;
  const isDockerDown = facts.get(ip)?.docker === null;
  return !reportsVolume || isDockerDown;
};

const volumeError = (message: string): UserError =>
  new UserError(message, { hint: 'see "krillmanager status", then run the command again' });
