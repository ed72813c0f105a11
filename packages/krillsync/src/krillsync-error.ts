import { SourceError } from '@krillmanager/rrdp/source-error';

/** Where the cause lies: in the command line, at the publication server or on this machine. */
export type ErrorKind = 'usage' | 'source' | 'local';

/** An error in the command line or on this machine. Its message says what failed and where. */
export class KrillsyncError extends Error {
  readonly fault: Exclude<ErrorKind, 'source'>;

  constructor(fault: KrillsyncError['fault'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.fault = fault;
  }
}

/**
 * The source no longer matches its notification. Publication servers delete old snapshots at once.
 * So the notification is read again, and this is a failure only if it persists.
 */
export class SourceMoved extends SourceError {}

/** Another node and the source have a newer version, so this one is dropped. */
export class Superseded extends SourceError {}

/** No peer has given its state. It has the HTTP status of each, or undefined if there was none. */
export class NoPeerAnswers extends SourceError {
  readonly statuses: readonly (number | undefined)[];

  constructor(message: string, failures: readonly unknown[]) {
    super(message);
    this.statuses = failures.map((failure) => Object(failure).status);
  }
}

export const errorCode = (error: unknown): string | undefined => Object(error).code;

export const hasCode = (error: unknown, codes: readonly string[]): boolean =>
  codes.includes(errorCode(error) ?? '');

/** Runs a call. Returns undefined if it fails with one of these codes. */
export function unlessCode<T>(codes: readonly string[], call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (hasCode(error, codes)) return undefined;
    throw error;
  }
}

/** Other errors come from the local file system, e.g. if it is full, read-only or not permitted. */
export function kindOf(error: unknown): ErrorKind {
  if (error instanceof SourceError) return 'source';
  return error instanceof KrillsyncError ? error.fault : 'local';
}

/** If no address of a host answers, Node's error contains one error per address instead. */
export const messageOf = (error: unknown): string => {
  const { message, errors = [] } = Object(error);
  return message || errors.map(messageOf).join('; ') || String(error);
};
