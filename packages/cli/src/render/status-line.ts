/**
 * One line on a terminal that says what a command is doing, whenever it has printed nothing for a
 * second. A thread draws it, because parsing and hashing a large CA block the event loop for seconds.
 *
 * Invariant: the caller erases the line before each write, and hides it during a question.
 */

import { Worker } from 'node:worker_threads';
import type { Stream } from '../run/machine.ts';

const eraseLine = '\r\u001b[K';

/** A message is the new text, or null. The shared number changes with each, and wakes the thread. */
const threadSource = `
const { parentPort, receiveMessageOnPort, workerData } = require('node:worker_threads');
const { fd, changes, eraseLine } = workerData;
for (let text = null, seconds = 0, seen = 0; ; ) {
  const isSilent = Atomics.wait(changes, 0, seen, 1000) === 'timed-out';
  seconds = isSilent ? seconds + 1 : 0;
  if (isSilent && text !== null) require('node:fs').writeSync(fd, eraseLine + text + ' … ' + seconds + ' s');
  seen = Atomics.load(changes, 0);
  for (let next; (next = receiveMessageOnPort(parentPort)); ) text = next.message;
}`;

/** @returns null if the stream is no terminal */
export function statusLine(terminal: Stream) {
  if (!terminal.isTTY || !('fd' in terminal)) return null;
  const changes = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { fd: terminal.fd, changes, eraseLine };
  // It fails if the terminal is gone. The command goes on.
  const thread = new Worker(threadSource, { eval: true, workerData }).on('error', () => undefined);
  const erase = (): void => {
    Atomics.add(changes, 0, 1);
    Atomics.notify(changes, 0);
    terminal.write(eraseLine);
  };
  return {
    /** Makes room for a line that stays. The status returns below it. */
    erase,
    /** @param text null hides the line */
    show: (text: string | null): void => {
      // A line that wraps cannot be erased. The seconds need ten columns.
      thread.postMessage(text?.slice(0, (terminal.columns || 80) - 10) ?? null);
      erase();
    },
    end: async (): Promise<void> => {
      await thread.terminate();
      terminal.write(eraseLine);
    },
  };
}
