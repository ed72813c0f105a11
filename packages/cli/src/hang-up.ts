/*
 * A closed terminal is no request to stop: the command may just have stopped a service. So a command that
 * changes something runs to its end without output. Only a question ends it, because nobody can answer.
 */
import { fstatSync } from 'node:fs';

const controller = new AbortController();

/** Aborted once the terminal has closed. */
export const hangUp: AbortSignal = controller.signal;

export const noteHangUp = (): void => controller.abort();

export function outliveTerminal(): void {
  process.on('SIGHUP', noteHangUp);
}

/** Calls the listener if a pipe (`| head`) or a terminal takes no more output. */
export function onClosedOutput(listener: () => void): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // EIO of a file is a failing disk, and its content would be incomplete.
      const isTerminalGone = error.code === 'EIO' && fstatSync(stream.fd).isCharacterDevice();
      if (error.code !== 'EPIPE' && !isTerminalGone) throw error;
      listener();
    });
  }
}
