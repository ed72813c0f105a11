/** The exit codes of `krillmanager`. Scripts rely on them: see docs/reference.md. */
export const exitCodes = {
  ok: 0,
  failed: 1,
  /** The command line or the configuration is wrong. */
  usage: 2,
  notConfirmed: 3,
  /** Another run holds the lock. */
  locked: 4,
  /** A wait has timed out, or steps are left. */
  notConverged: 5,
  /** With --exit-code: a dry run has found a difference. */
  differs: 6,
  /** `restore` is complete, but could not check that the ROAs are valid. */
  notVerified: 7,
} as const;

type FailureExitCode = (typeof exitCodes)[Exclude<
  keyof typeof exitCodes,
  'ok' | 'differs' | 'notVerified'
>];

export interface UserErrorDetails {
  /** The next action, as a command if there is one. */
  readonly hint?: string;
  readonly cause?: unknown;
  readonly exitCode?: FailureExitCode;
}

/** A failure that the operator can act on. Only the entry point handles it. */
export class UserError extends Error {
  readonly hint: string | undefined;
  readonly exitCode: FailureExitCode;

  constructor(
    message: string,
    { hint, cause, exitCode = exitCodes.failed }: UserErrorDetails = {},
  ) {
    super(message, { cause });
    this.name = 'UserError';
    this.hint = hint;
    this.exitCode = exitCode;
  }
}

/** The command line or the configuration is wrong. */
export const usageError = (message: string, hint: string, cause?: unknown): UserError =>
  new UserError(message, { hint, exitCode: exitCodes.usage, cause });

export const notAMember = (hint = 'run "krillmanager init" first'): UserError =>
  new UserError('this server is not a member of a cluster', { hint });

/** A check returns a list of findings. This makes such a list with a single entry. */
export const finding = (message: string, details: UserErrorDetails): UserError[] => [
  new UserError(message, details),
];

/** Findings about several nodes or files that belong to one failure, each with its own remedy. */
export class NodeErrors extends UserError {
  readonly findings: readonly UserError[];

  constructor(message: string, findings: readonly UserError[]) {
    super(message, { exitCode: findings[0]?.exitCode ?? exitCodes.failed });
    this.name = 'NodeErrors';
    this.findings = findings;
  }
}

/** The message of any thrown value, in one line. Several findings are joined. */
export function messageOf(error: unknown): string {
  if (error instanceof NodeErrors) return error.findings.map(messageOf).join('; ');
  if (!(error instanceof Error)) return String(error);
  // If no address of a host answers, Node's error has no message, but holds one for each address.
  const parts = 'errors' in error && Array.isArray(error.errors) ? error.errors : [];
  // After a TLS error, Node advises an option that only its own command line has.
  const message = error.message.replace(/; if the root CA is installed .*--use-system-ca/, '');
  return message || parts.map(messageOf).join('; ');
}

/** A handler for `catch`, which says what has failed and keeps the cause's message. */
export const rethrowAs =
  (what: string, hint: string) =>
  (cause: unknown): never => {
    throw new UserError(`${what}: ${messageOf(cause)}`, { hint, cause });
  };

/** Prefixes the message of a failure with `what`, as a plain Error without a hint. The caller reports it. */
export const withErrorContext = <T>(what: string, work: Promise<T>): Promise<T> =>
  work.catch((cause: unknown) => {
    throw new Error(`${what}: ${messageOf(cause)}`, { cause });
  });

/**
 * All results, or all faults at once.
 * @throws the only fault unchanged; NodeErrors if there are several
 */
export async function allOrFaults<T>(promises: readonly Promise<T>[]): Promise<readonly T[]> {
  const outcomes = await Promise.allSettled(promises);
  const faults: unknown[] = outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' ? [outcome.reason] : [],
  );
  if (faults.length === 0) return Promise.all(promises);
  const userErrors = faults.filter((fault) => fault instanceof UserError);
  // An unexpected error has priority.
  if (userErrors.length < faults.length)
    throw faults.find((fault) => !(fault instanceof UserError));
  if (userErrors.length === 1) throw userErrors[0];
  const findings = userErrors.flatMap((fault) =>
    fault instanceof NodeErrors ? fault.findings : [fault],
  );
  throw new NodeErrors(`${findings.length} things are wrong`, findings);
}

/** Like `Promise.all`, but nothing is still under way when it throws the first failure. */
export async function allEnded(running: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(running);
  await Promise.all(running);
}
