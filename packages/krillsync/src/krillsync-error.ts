/** Where the cause lies: in the command line, at the publication server or on this machine. */
export type ErrorKind = 'usage' | 'source' | 'local';

/** For programs that give their own advice. `--json` prints it. */
export type Reason = 'certificate-untrusted' | 'certificate-name' | 'notification-invalid';

interface Details extends ErrorOptions {
  readonly reason?: Reason | undefined;
  /** Of the HTTP answer that caused the error. */
  readonly status?: number;
}

/** An error for the operator. Its message says what failed and where. */
export class KrillsyncError extends Error {
  readonly fault: ErrorKind;
  readonly reason: Reason | undefined;
  readonly status: number | undefined;

  constructor(fault: ErrorKind, message: string, options?: Details) {
    super(message, options);
    this.name = 'KrillsyncError';
    this.fault = fault;
    this.reason = options?.reason;
    this.status = options?.status;
  }
}

export class SourceError extends KrillsyncError {
  constructor(message: string, options?: Details) {
    super('source', message, options);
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

export const refuse = (message: string, options?: Details): SourceError =>
  new SourceError(message, options);

/** Adds the file's name to the message of an error in a file from the source. */
export function namingFile(what: string, error: unknown, reason?: Reason): unknown {
  const isPlain = error instanceof SourceError && error.constructor === SourceError;
  if (!isPlain) return error;
  const message = error.message.includes(what) ? error.message : `${what}: ${error.message}`;
  return refuse(message, { cause: error, reason: error.reason ?? reason });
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
export const kindOf = (error: unknown): ErrorKind =>
  error instanceof KrillsyncError ? error.fault : 'local';

/** If no address of a host answers, Node's error contains one error per address instead. */
export const messageOf = (error: unknown): string => {
  const { message, errors = [] } = Object(error);
  return message || errors.map(messageOf).join('; ') || String(error);
};
