/**
 * What somebody who approves a plan needs beside its steps: the settings that change, and the
 * effect on Krill and on clients.
 *
 * Invariant: both are derived from the steps, so they cannot promise something else than the plan does.
 */

import { hasComponent } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';
import { type ChangedKey, changedKeys } from './changed-keys.ts';

export interface PlanReview {
  /** Empty for a new cluster. Null while the applied settings cannot be read. */
  readonly changes: readonly ChangedKey[] | null;
  /** Short statements, e.g. "Krill restarts". */
  readonly impact: readonly string[];
}

export function reviewPlan({ steps }: Plan, observed: Observed, desired: Desired): PlanReview {
  if (isVolumeUnreadable(observed))
    return {
      changes: null,
      impact: ['not known until the volume is readable: another plan follows'],
    };
  const oldSettings = observed.contents?.settings;
  const newSettings = steps.findLast((step) => step.kind === 'settings.publish')?.settings;
  const impact = [
    ...impactOnKrill(steps, observed, desired),
    ...impactOnRepository(observed, desired),
    ...steps.flatMap((step) => otherImpact(step) ?? []),
  ];
  return {
    changes: oldSettings && newSettings ? changedKeys(oldSettings, newSettings) : [],
    impact: [...new Set(impact)],
  };
}

function impactOnKrill(
  steps: readonly Step[],
  { status }: Observed,
  { settings }: Desired,
): readonly string[] {
  const isMirror = settings.publication !== undefined;
  if (isMirror) return [];
  const has = (kind: Step['kind']): boolean => steps.some((step) => step.kind === kind);
  if (has('data.replace') || has('data.return'))
    return ['Krill is down while its data is replaced'];
  if (has('release.change') && !settings.stopped)
    return ['Krill restarts once all nodes have the release'];
  if (steps.some((step) => step.kind === 'tls.switch' && step.krill !== null))
    return ['Krill is down for up to two minutes'];
  const startStep = steps.find((step) => step.kind === 'service.apply');
  const isFailover = steps.some((step) => step.kind === 'krill.vacate' && step.isFailover);
  const effects = [
    ...(isFailover ? ['Krill fails over to another node'] : []),
    ...(startStep
      ? [startStep.isRestart || has('service.remove') ? 'Krill restarts' : 'Krill starts']
      : []),
  ];
  if (effects.length > 0) return effects;
  if (has('service.remove')) return ['Krill stops'];
  if (settings.stopped) return ['Krill stays stopped'];
  const isUp = [...status.values()].some((each) => hasComponent(each, 'krill'));
  return [isUp ? 'Krill keeps running' : 'Krill does not answer now'];
}

function impactOnRepository(
  { status, contents }: Observed,
  { settings }: Desired,
): readonly string[] {
  if (settings.krill.mode === 'third-party') return [];
  const isServed = [...status.values()].some(({ serving, stopped }) => serving.ready && !stopped);
  const wasOff = (contents?.wanted.size ?? 0) === 0 || contents?.settings?.stopped;
  if (settings.stopped)
    return [wasOff && !isServed ? 'RRDP and rsync stay stopped' : 'RRDP and rsync stop'];
  if (isServed) return ['RRDP and rsync continue'];
  return [wasOff ? 'RRDP and rsync start' : 'no node is ready for RRDP and rsync now'];
}

function otherImpact(step: Step): string | null {
  switch (step.kind) {
    case 'node.evict':
      return `${step.node} stops serving`;
    case 'node.drain':
      return `load balancers take ${step.node} out`;
    case 'krill.token':
      return 'the old admin token stops working';
    case 'krill.endLogins':
      return 'users have to log in again';
    case 'session.await':
    case 'objects.reissue':
      return 'relying parties fetch the whole repository again';
    case 'parents.rejoin':
      return 'a CA that has to rejoin its parent has invalid ROAs meanwhile';
    default:
      return null;
  }
}
