/**
 * Maps actions of the reconcile loop to events. An event is an entry in the operator's timeline
 * (`krillmanager events`) about something that the cluster did automatically.
 */

import { type ActionName, specHash } from '@krillmanager/core';
import { type Action, describeAction } from './action.ts';
import type { View } from './view.ts';

const eventNameByAction: Partial<Record<Action['do'], ActionName>> = {
  catchUp: 'catch-up',
  askToJoin: 'swarm-rejoin',
  blockKrill: 'krill-block',
  suspend: 'node-suspend',
  resume: 'node-resume',
  leave: 'node-leave',
};

/** The loop skips these actions after `krillmanager pause`. All its other actions continue. */
export const pausableActions = ['service-restart', 'catch-up'] as const;

/** The event's name and text. Null for routine work, and for work that a command requested. */
export function eventOf(action: Action, view: View): readonly [ActionName, string] | null {
  const text = describeAction(action);
  if (action.do === 'restart')
    return [action.isRemount ? 'service-start' : 'service-restart', text];
  if (action.do === 'mount') {
    const isNewNode = view.localState.serving === null;
    return isNewNode ? null : ['volume-mount', `${text}: ${reasonForMount(view)}`];
  }
  if (action.do === 'startContainer') {
    const krillsyncFallback = view.localState.serving?.spec.follower;
    if (action.container === krillsyncFallback)
      return ['follow-peers', 'copying from the other nodes, because the volume cannot be read'];
    const hasExited = view.containers?.some(
      (container) => container.specHash === specHash(action.container) && !container.running,
    );
    return hasExited ? ['service-start', `${text}: it does not run`] : null;
  }
  const name = eventNameByAction[action.do];
  return name ? [name, text] : null;
}

function reasonForMount({ mount: { mounted, holds: blockedProcess } }: View): string {
  if (!mounted) return 'it is not mounted';
  return blockedProcess === undefined
    ? 'it does not answer'
    : `it blocks the killed process ${blockedProcess}`;
}
