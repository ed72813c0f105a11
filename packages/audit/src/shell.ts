import { chmodSync, chownSync, mkdirSync } from 'node:fs';

/** Runs a shell script in a directory, and gives its output. */
export interface Shell {
  readonly directory: string;
  /** Who runs the script, if that is not this process's user. */
  readonly uid?: number;
  readonly run: (script: string, stdin: string) => Promise<string>;
}

/** Creates the shell's working directory, so that the script's user can write to it. */
export function makeDirectory({ directory, uid }: Shell): void {
  mkdirSync(directory, { recursive: true });
  chmodSync(directory, 0o755);
  if (uid !== undefined) chownSync(directory, uid, uid);
}
