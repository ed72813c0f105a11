import { subjects } from '@krillmanager/machine/subjects';
import { failsAs, seeLog, type Task } from '@krillmanager/tasks';
import type { View } from '../reconcile/view.ts';
import type { AgentSubject } from './agent.ts';
import { krillSubject } from './krill/subject.ts';
import { recordsSubject } from './records/subject.ts';
import { serverSubject } from './server/subject.ts';
import { servingSubject } from './serving/subject.ts';
import { swarmSubject } from './swarm/subject.ts';
import type { TaskPorts } from './task-ports.ts';

/** Keeps the port and the heartbeats between agents, and on the leader its duties. */
export const keepLink = ({ link }: TaskPorts): Task<View> => ({
  name: 'link',
  everyMs: 0,
  run: async (view) => ({ faults: await link.follow(view) }),
  explain: failsAs('cluster-port-fails', 'cluster port: ', seeLog),
});

/** All that the agent does beside its loop. `status` shows faults and notes in this order. */
export const allSubjects: readonly AgentSubject[] = [
  serverSubject,
  swarmSubject,
  { tasks: [keepLink] },
  ...subjects,
  servingSubject,
  krillSubject,
  recordsSubject,
];
