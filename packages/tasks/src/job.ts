import {
  DamagedRecordError,
  exitCodes,
  findDamagedRecord,
  messageOf,
  UserError,
} from '@krillmanager/core';
import { ourselves, runCommand } from '@krillmanager/host';

/**
 * Work that needs more than a few MB. It runs in a process of its own, so that the agent stays small.
 * Input and output pass as JSON. Each subject lists its jobs.
 */
export interface Job<Input, Output, Context = never> {
  /** The process is `krillmanager job NAME`. */
  readonly name: string;
  /** After this time, the process is killed. */
  readonly timeoutMs: number;
  /** Nobody waits for it, so it runs at a low priority. */
  readonly isBackground?: true;
  /** Import the job's code inside this function, because the agent loads the rest of this definition. */
  readonly run: (input: Input, context: Context) => Promise<Output>;
}

/** What a job gets to work with. A command's context has these fields, too. @template Machine the adapters it uses */
export interface JobContext<Machine> {
  readonly machine: Machine;
  /** Progress, for a person who has started the work by a command. */
  readonly log: (line: string) => void;
}

export interface Jobs {
  /** @throws UserError with the message and the hint of the job's own error */
  readonly run: <Input, Output>(job: Job<Input, Output>, input: Input) => Promise<Output>;
}

type Failure = Pick<UserError, 'message' | 'hint' | 'exitCode'> & {
  /** The record whose damage has caused the failure. */
  readonly damagedPath?: string | undefined;
};
type Answer = { readonly output?: unknown } | { readonly failure: Failure };

/** @param call passes a request to `answerJob`, and returns its answer */
export const jobRunner = (
  call: (job: Job<never, unknown>, request: string) => Promise<string>,
): Jobs => ({
  run: async <Input, Output>(job: Job<Input, Output>, input: Input) => {
    const answer: Answer = JSON.parse(await call(job, JSON.stringify({ input })));
    if (!('failure' in answer)) return answer.output as Output;
    const { message, hint, exitCode, damagedPath } = answer.failure;
    const cause = damagedPath === undefined ? undefined : new DamagedRecordError(damagedPath);
    throw new UserError(message, { exitCode, cause, ...(hint !== undefined && { hint }) });
  },
});

/** Runs each job in a child process of the same release. */
export const childJobs = (): Jobs =>
  jobRunner(async ({ name, timeoutMs, isBackground }, input) => {
    const own = ourselves('job', name);
    const argv = isBackground ? (['nice', ...own] as const) : own;
    return (await runCommand(argv, { timeoutMs, input })).stdout;
  });

/** The job's side of a call. A failure is part of the answer. */
export async function answerJob<Context>(
  job: Job<never, unknown, Context>,
  request: string,
  context: Context,
): Promise<string> {
  const { input } = JSON.parse(request) as { readonly input: never };
  const answer: Answer = await job.run(input, context).then(
    (output) => ({ output }),
    (error: unknown) => ({ failure: failureOf(error) }),
  );
  return JSON.stringify(answer);
}

const failureOf = (error: unknown): Failure => ({
  message: messageOf(error),
  hint: error instanceof UserError ? error.hint : undefined,
  exitCode: error instanceof UserError ? error.exitCode : exitCodes.failed,
  damagedPath: findDamagedRecord(error)?.path,
});
