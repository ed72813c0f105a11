import {
  type Clock,
  type ContainerSpec,
  type Containers,
  printable,
  until,
} from '@krillmanager/core';
import { runContainer } from '@krillmanager/host';

export interface TrialPorts {
  readonly containers: Pick<Containers, 'runOnce' | 'missingImages'>;
  readonly clock: Clock;
}

/** The agent of a new node may still be loading its images. */
const imageTimeoutMs = 180_000;
const maxOutputChars = 2000;

/** Runs a container that tries settings. @returns its output in one line if it fails, else null */
export async function runTrial(
  spec: ContainerSpec,
  input: string | null,
  { containers, clock }: TrialPorts,
): Promise<string | null> {
  await until(async () => (await containers.missingImages([spec.image])).length === 0, {
    clock,
    timeoutMs: imageTimeoutMs,
    what: `the agent to load ${spec.image}`,
    hint: 'see "krillmanager logs agent"',
  });
  const { code, outputTail } = await runContainer(containers, spec, input);
  if (code === 0) return null;
  return (
    printable(outputTail.slice(-maxOutputChars).trim().replaceAll('\n', '; ')) ||
    `exit code ${code}`
  );
}
