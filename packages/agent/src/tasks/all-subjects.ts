import { subjects } from '@krillmanager/machine/subjects';
import type { AgentSubject } from './agent.ts';
import { krillSubject } from './krill/subject.ts';
import { keepLink } from './link.ts';
import { recordsSubject } from './records/subject.ts';
import { serverSubject } from './server/subject.ts';
import { servingSubject } from './serving/subject.ts';
import { swarmSubject } from './swarm/subject.ts';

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
