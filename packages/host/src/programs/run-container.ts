import { Readable } from 'node:stream';
import type { ContainerSpec, Containers } from '@krillmanager/core';

/**
 * Runs a throw-away container to its end.
 * @returns its exit code, its standard output, and the end of all that it has written
 */
export async function runContainer(
  containers: Pick<Containers, 'runOnce'>,
  spec: ContainerSpec,
  input: string | null = null,
) {
  const output: Uint8Array[] = [];
  let printed = '';
  const note = (chunk: Uint8Array): void => {
    printed = (printed + Buffer.from(chunk).toString()).slice(-maxOutputChars);
  };
  const code = await containers.runOnce(spec, {
    stdin: input === null ? null : Readable.from([Buffer.from(input)]),
    stdout: (chunk) => {
      output.push(chunk);
      note(chunk);
    },
    stderr: note,
  });
  return { code, stdout: Buffer.concat(output), outputTail: printed };
}

const maxOutputChars = 100_000;
