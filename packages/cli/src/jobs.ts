import { usageError } from '@krillmanager/core';
import { repairPermissionsJob } from '@krillmanager/machine/server';
import { subjects } from '@krillmanager/machine/subjects';
import { answerJob, type Job } from '@krillmanager/tasks';
import { contextOf } from './run/context.ts';
import type { CommandMachine } from './run/machine.ts';
import { withSteps } from './run/run-steps.ts';

const jobContext = (machine: CommandMachine) => withSteps(contextOf(machine, {}));

type KnownJob = Job<never, unknown, ReturnType<typeof jobContext>>;

const allJobs: readonly KnownJob[] = [
  repairPermissionsJob,
  ...subjects.flatMap((subject): readonly KnownJob[] => ('jobs' in subject ? subject.jobs : [])),
];

/** `krillmanager job NAME`. The simulated cluster calls it directly. @returns the answer */
export function runJob(name: string, request: string, machine: CommandMachine): Promise<string> {
  const job = allJobs.find((each) => each.name === name);
  if (job === undefined) throw usageError(`there is no job "${name}"`, 'the agent starts jobs');
  return answerJob(job, request, jobContext(machine));
}
