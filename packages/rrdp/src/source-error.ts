/** For programs that give their own advice. `--json` prints it. */
export type Reason = 'certificate-untrusted' | 'certificate-name' | 'notification-invalid';

interface Details extends ErrorOptions {
  readonly reason?: Reason | undefined;
  /** Of the HTTP answer that caused the error. */
  readonly status?: number;
}

/** A fault at the publication server, or in one of its files. Its message says what and where. */
export class SourceError extends Error {
  readonly reason: Reason | undefined;
  readonly status: number | undefined;

  constructor(message: string, options?: Details) {
    super(message, options);
    this.reason = options?.reason;
    this.status = options?.status;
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
