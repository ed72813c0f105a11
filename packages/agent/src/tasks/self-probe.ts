import { allRoles, fault, messageOf, minuteMs, notificationName } from '@krillmanager/core';
import { isRunning } from '../reconcile/view.ts';
import { failsAfter, type Task } from './task.ts';
import type { TaskPorts } from './task-ports.ts';

/** The probe would only repeat these, and its fault would outlast them. */
const causes = ['nginx-fails', 'rsyncd-fails', 'rsyncd-full', 'rsync-behind'];

/** Longer than a restart of a service, or than rsync needs to follow RRDP. */
const patienceMs = 2 * minuteMs;

class NotServed extends Error {}

/** Fetches from this node as a client does. `/ready` ignores it, because all nodes would fail at once. */
export const checkServing = ({
  probeSelf,
  served,
  shared,
}: Pick<TaskPorts, 'probeSelf' | 'served' | 'shared'>): Task => ({
  name: 'self-probe',
  roles: allRoles,
  firstAfterMs: minuteMs,
  everyMs: 5 * minuteMs,
  retryMs: minuteMs,
  deadlineMs: 10 * minuteMs,
  isNeeded: async ({ memory, containers }) =>
    isRunning({ memory }) &&
    // With a third party's repository, there is no rsyncd.
    ['nginx', 'rsyncd'].every((name) =>
      containers?.some((each) => each.name === name && each.running),
    ) &&
    !shared.faults.some(({ code }) => causes.includes(code)) &&
    (await served.rrdp(notificationName(memory.settings))) !== null,
  run: async () => {
    const problem = await probeSelf();
    if (problem !== null) throw new NotServed(problem);
    return {};
  },
  explain: (failure) => {
    const { error, forMs, times } = failure;
    if (times < 3 || forMs < patienceMs) return {};
    if (!(error instanceof NotServed)) return failsAfter(patienceMs, 'self-probe')(failure);
    const todo =
      'check your lines in nginx.http, nginx.server and rsync.extra, and see "krillmanager logs"';
    return {
      faults: [
        fault('not-served', `clients do not get what is published: ${messageOf(error)}`, todo),
      ],
    };
  },
});
