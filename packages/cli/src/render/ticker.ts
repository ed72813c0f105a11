/**
 * Shows on a terminal that a command is still working, whenever it has printed nothing for a second.
 *
 * A thread draws that line, because parsing and hashing a large CA block the event loop for seconds.
 * Invariant: each write of the command first erases the line, and nothing is drawn during a question.
 */

import { Writable } from 'node:stream';
import { Worker } from 'node:worker_threads';
import { type Context, contextOf } from '../run/context.ts';
import type { Stream } from '../run/machine.ts';

const eraseLine = '\r\u001b[K';

/** The shared number counts the command's writes. It is negative during a question. */
const tickerSource = `
const { fd, writeCount, eraseLine } = require('node:worker_threads').workerData;
for (let seconds = 0, seen = 0; ; ) {
  const isSilent = Atomics.wait(writeCount, 0, seen, 1000) === 'timed-out';
  seconds = isSilent ? seconds + 1 : 0;
  if (isSilent && seen >= 0) require('node:fs').writeSync(fd, eraseLine + '  working … ' + seconds + ' s');
  seen = Atomics.load(writeCount, 0);
}`;

export async function withTicker<T>(
  context: Context,
  run: (context: Context) => Promise<T>,
): Promise<T> {
  const { machine, options } = context;
  const { stdout, stderr } = machine;
  if (!stderr.isTTY || !('fd' in stderr)) return run(context);
  const writeCount = new Int32Array(new SharedArrayBuffer(4));
  let writes = 0;
  const interrupt = ({ isQuestion = false } = {}): void => {
    writes += 1;
    Atomics.store(writeCount, 0, isQuestion ? -1 : writes);
    Atomics.notify(writeCount, 0);
    stderr.write(eraseLine);
  };
  const withErase = (stream: Stream): Stream => {
    const write = (chunk: Buffer, _encoding: string, done: () => void): void => {
      interrupt();
      stream.write(chunk);
      done();
    };
    const { isTTY, columns } = stream;
    return Object.assign(new Writable({ write }), isTTY && { isTTY }, columns && { columns });
  };
  const workerData = { fd: stderr.fd, writeCount, eraseLine };
  // It fails if the terminal is gone. The command goes on.
  const ticker = new Worker(tickerSource, { eval: true, workerData }).on('error', () => undefined);
  try {
    return await run({
      ...contextOf({ ...machine, stdout: withErase(stdout), stderr: withErase(stderr) }, options),
      confirm: (act) => {
        interrupt({ isQuestion: true });
        return context.confirm(act).finally(interrupt);
      },
    });
  } finally {
    await ticker.terminate();
    stderr.write(eraseLine);
  }
}
