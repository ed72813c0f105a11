import { once } from 'node:events';
import type { Writable } from 'node:stream';

/** A stream, as far as these functions need it. */
export interface Output {
  write(text: string): unknown;
}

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
