import { Readable } from 'node:stream';
import {
  type Clock,
  type ContainerSpec,
  type Containers,
  printable,
  until,
} from '@krillmanager/core';

export interface TrialPorts {
  readonly containers: Pick<Containers, 'runOnce' | 'missingImages'>;
  readonly clock: Clock;
}

/** The agent of a new node still loads them. */
const imagesMs = 180_000;
const mostSaid = 2000;

/** Runs a container that tries settings. @returns its output in one line if it fails, else null */
export async function runTrial(
  spec: ContainerSpec,
  input: string | null,
  { containers, clock }: TrialPorts,
): Promise<string | null> {
  await until(async () => (await containers.missingImages([spec.image])).length === 0, {
    clock,
    withinMs: imagesMs,
    what: `the agent to load ${spec.image}`,
    hint: 'see "krillmanager logs agent"',
  });
  let said = '';
  const take = (chunk: Uint8Array): void => {
    said = (said + Buffer.from(chunk).toString()).slice(-mostSaid);
  };
  const stdin = input === null ? null : Readable.from([Buffer.from(input)]);
  const code = await containers.runOnce(spec, { stdin, stdout: take, stderr: take });
  if (code === 0) return null;
  return printable(said.trim().replaceAll('\n', '; ')) || `exit code ${code}`;
}
