/**
 * Checks and plans `start`, `stop` and `restart`. `facts` and `status` come from the agents
 * that answer. `contents` has the records on the shared volume.
 *
 * Invariant: the settings are published (written to the volume) before any service changes.
 */

import { finding, isSameJson, UserError } from '@krillmanager/core';
import { checkRelease } from '../checks/check-node.ts';
import { checkManager } from '../checks/preflight.ts';
import { planKrillSecrets } from '../plans/plan-custom-settings.ts';
import { hasKrillInitFailed, planKrillService } from '../plans/plan-krill.ts';
import { planStoredUsers } from '../plans/plan-logins.ts';
import { type IsUnavailable, planServing } from '../plans/plan-serving.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';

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
export function checkLocalSwarm(observed: Observed): readonly UserError[] {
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
 * The steps of `start`, `stop` and `restart`. They change the services of the existing cluster and nothing else.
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
      ? [
          ...planKrillSecrets(observed, desired),
          ...planStoredUsers(observed, desired),
          ...planKrillService(observed, desired),
        ]
      : []),
    ...planServing(observed, desired, isUnavailable),
  ],
});

export function planSettings(
  { contents, agentEnabled }: Observed,
  desired: Desired,
): readonly Step[] {
  const { settings, self } = desired;
  if (contents === null) throw volumeError('the volume cannot be read here');
  if (contents.cluster === null) throw volumeError('the volume has no record of its cluster');
  const isPublished = isSameJson(contents.settings, settings);
  return [
    // The agent also applies the settings on this server.
    ...(agentEnabled ? [] : [{ kind: 'agent.enable', node: self } as const]),
    ...(isPublished ? [] : [{ kind: 'settings.publish', settings } as const]),
  ];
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
