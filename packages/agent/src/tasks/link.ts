import { membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { failsAs, seeLog } from '@krillmanager/tasks';
import type { View } from '../reconcile/view.ts';
import type { TaskPorts } from './task-ports.ts';

/** Keeps the port and the heartbeats between agents, and on the leader its duties. */
export const keepLink = ({ link }: TaskPorts): Task<View> => ({
  name: 'link',
  roles: membersOnly,
  everyMs: 0,
  timeoutMs: 5 * minuteMs,
  run: async (view) => ({ faults: await link.follow(view) }),
  explain: failsAs('cluster-port-fails', 'cluster port: ', seeLog),
});
