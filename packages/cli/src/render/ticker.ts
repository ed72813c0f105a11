import { Writable } from 'node:stream';
import { type Context, contextOf } from '../run/context.ts';
import type { Stream } from '../run/machine.ts';
import { statusLine } from './status-line.ts';
import { writeText } from './write-text.ts';

const working = '  working';

/** Shows the status line during a command that does not name what it waits for. */
export async function withTicker<T>(
  context: Context,
  run: (context: Context) => Promise<T>,
): Promise<T> {
  const { machine, options } = context;
  const { stdout, stderr } = machine;
  const status = statusLine(stderr);
  if (status === null) return run(context);
  const withErase = (stream: Stream): Stream => {
    const write = (chunk: Buffer, _encoding: string, done: () => void): void => {
      status.erase();
      stream.write(chunk);
      done();
    };
    const { isTTY, columns } = stream;
    return Object.assign(new Writable({ write }), isTTY && { isTTY }, columns && { columns });
  };
  status.show(working);
  try {
    return await run({
      ...contextOf({ ...machine, stdout: withErase(stdout), stderr: withErase(stderr) }, options),
      confirm: (act) => {
        status.show(null);
        return context.confirm(act).finally(() => status.show(working));
      },
    });
  } finally {
    await status.end();
  }
}

/** Shows the status line until a child's first output. That may stop within a line, so the status cannot return. */
export function tickerUntilOutput(terminal: Stream) {
  const status = statusLine(terminal);
  status?.show(working);
  let ending: Promise<void> | undefined;
  const end = () => (ending ??= status?.end());
  const passTo = (stream: Stream) => async (chunk: Uint8Array) => {
    await end();
    await writeText(stream, chunk);
  };
  return { passTo, end };
}
