import { auditJob, probeSelfJob, reviewHoldJob } from '@krillmanager/audit/jobs';
import { exitCodes, messageOf, UserError, usageError } from '@krillmanager/core';
import { uploadLogsJob } from '@krillmanager/logs/jobs';
import { repairPermissionsJob } from '@krillmanager/machine/permissions-job';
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

/** The programs by which 1.1.0 starts these jobs, with their output. @returns the exit code */
export async function runFormerProgram(
  name: 'upload-logs' | 'review-hold' | 'regular-audit' | 'probe-self',
  argv: readonly string[],
  machine: CommandMachine,
): Promise<number> {
  const context = jobContext(machine);
  const print = (text: string, code: number = exitCodes.ok): number => {
    machine.stdout.write(text);
    return code;
  };
  switch (name) {
    case 'upload-logs':
      return uploadLogsJob.run(undefined, context).then(
        () => exitCodes.ok,
        (error: unknown) => print(messageOf(error), exitCodes.failed),
      );
    case 'review-hold': {
      const asksParents = argv.includes('--ask-parents');
      return print(JSON.stringify(await reviewHoldJob.run({ asksParents }, context)));
    }
    case 'regular-audit': {
      const { failure } = await auditJob.run(undefined, context);
      if (failure !== null) throw new UserError(failure);
      return exitCodes.ok;
    }
    case 'probe-self':
      return print(JSON.stringify(await probeSelfJob.run(undefined, context)));
  }
}
