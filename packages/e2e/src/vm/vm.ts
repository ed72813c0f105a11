import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually } from '@krillmanager/testkit/until';

const program = fileURLToPath(new URL('../../../../scripts/vm', import.meta.url));
const dir = '/var/tmp/krillmanager-vm';
/** Software emulation is ten times slower than this machine, or more. */
export const timeoutMs = 20 * 60_000;

/** Runs a command of scripts/vm. */
export async function vm(
  command: string,
  script?: string,
  stdin?: string | Uint8Array,
): Promise<string> {
  const argv = [command, dir, ...(script === undefined ? [] : [script])];
  const options = { env: process.env, timeoutMs, ...(stdin && { stdin }) };
  const { code, stdout, stderr } = await runProgram(program, argv, options);
  if (code !== 0) throw new Error(`vm ${command} ${script}: ${code}\n${stdout}${stderr}`);
  return stdout;
}

/** Repeats a script until it succeeds. Each attempt costs the emulated processor seconds. */
export const soon = (script: string, satisfies: (output: string) => boolean = () => true) =>
  eventually(() => sleep(10_000).then(() => vm('exec', script)), satisfies, timeoutMs);

export async function removeVm(): Promise<void> {
  await vm('kill');
  rmSync(dir, { recursive: true, force: true });
}
