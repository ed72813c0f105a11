import {
  exitCodes,
  messageOf,
  NodeErrors,
  UserError,
  type UserErrorDetails,
} from '@krillmanager/core';
import { errorCode } from '@krillmanager/host/files/read-text';
import type { Output } from './write-text.ts';

/** A failure after the command has a result, such as a plan that is refused. With --json, one object has both. */
export class FailureWithResult extends UserError {
  readonly result: object;

  constructor(message: string, result: object, details: UserErrorDetails) {
    super(message, details);
    this.result = result;
  }
}

/** Errors of the operating system, for which a stack trace would not help. */
const remedies: Readonly<Record<string, string>> = {
  ENOSPC: 'a disk of this server is full: see "df -h" and "df -i"',
  EDQUOT: 'a quota of this server is used up: see "quota"',
  EROFS: 'a file system of this server cannot be written: see "mount" and "dmesg"',
  EPERM: 'the file may be immutable, or a security module protects it: see "lsattr" and "dmesg"',
  EIO: 'a disk of this server fails: see "dmesg"',
};

/**
 * Prints what failed and what to do next. Returns the exit code.
 * @param json gets one JSON object for programs
 */
export function reportError(
  cause: unknown,
  { stderr, json }: { readonly stderr: Output; readonly json?: Output },
): number {
  const hint = remedies[errorCode(cause) ?? ''];
  const error = hint === undefined ? cause : new UserError(messageOf(cause), { hint, cause });
  stderr.write(errorText(error));
  json?.write(errorJson(error));
  return exitCodeOf(error);
}

const exitCodeOf = (error: unknown): number =>
  error instanceof UserError ? error.exitCode : exitCodes.failed;

export const errorResult = (error: unknown): object => ({
  ok: false,
  exitCode: exitCodeOf(error),
  ...errorFields(error),
  ...(error instanceof FailureWithResult && error.result),
});

export const errorJson = (error: unknown): string => `${JSON.stringify(errorResult(error))}\n`;

const errorFields = (error: unknown): object => ({
  message: error instanceof UserError ? error.message : messageOf(error),
  hint: error instanceof UserError ? (error.hint ?? null) : null,
  ...(error instanceof NodeErrors && { findings: error.findings.map(errorFields) }),
});

/** Whether a command line asks for JSON. The arguments after `krillc` belong to krillc. */
export const asksForJson = (argv: readonly string[]): boolean => {
  const end = argv.indexOf('krillc');
  return (end === -1 ? argv : argv.slice(0, end)).includes('--json');
};

export function errorText(error: unknown): string {
  if (error instanceof NodeErrors) {
    return `✗ ${error.message}\n${error.findings.map((f) => indent(errorText(f))).join('')}`;
  }
  if (error instanceof UserError) {
    return `✗ ${error.message}\n${error.hint === undefined ? '' : `  ${error.hint}\n`}`;
  }
  const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `✗ unexpected: ${detail}\n  this is a fault of krillmanager itself: please report it\n`;
}

const indent = (text: string): string => text.replaceAll(/^(?=.)/gm, '  ');
