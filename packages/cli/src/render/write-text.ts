import { once } from 'node:events';
import type { Writable } from 'node:stream';

/** A stream, as far as these functions need it. */
export interface Output {
  write(text: string): unknown;
}

/** A line for people. Data goes to standard output. */
export const say = (line: string): void => void process.stderr.write(`${line}\n`);

const rarelyMs = 2000;

/** For progress: says a line unless it said another one a moment ago. */
export function sayRarely(): typeof say {
  let saidAt = performance.now();
  return (line) => {
    if (performance.now() - saidAt < rarelyMs) return;
    saidAt = performance.now();
    say(line);
  };
}

/** Prints a result: one JSON object for programs, text for people. */
export const print = (json: boolean | undefined, result: unknown, text: string): void =>
  void process.stdout.write(json ? `${JSON.stringify(result)}\n` : text);

/** Writes text and waits until the reader can take more. */
export async function writeText(stream: Writable, text: string | Uint8Array): Promise<void> {
  // main.ts handles a closed pipe.
  if (!stream.write(text)) await once(stream, 'drain').catch(() => undefined);
}

/** Resolves once all output has been read, or the readers have closed their pipes. */
export async function allWritten(): Promise<void> {
  const streams = [process.stdout, process.stderr];
  await Promise.all(
    streams.map((stream) => new Promise<void>((resolve) => void stream.write('', () => resolve()))),
  );
}
