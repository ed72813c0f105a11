import { addressFault, allRoles, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';

export const checkAddress = (): Task => ({
  name: 'address',
  roles: allRoles,
  everyMs: 0,
  timeoutMs: minuteMs,
  run: async ({ localState, addresses }) => {
    const lossFault = addressFault(localState.settings?.nodes ?? [], addresses);
    return { faults: lossFault === null ? [] : [lossFault] };
  },
});
