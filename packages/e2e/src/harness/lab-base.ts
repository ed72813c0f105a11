import { fileURLToPath } from 'node:url';
import { runProgram } from '@krillmanager/testkit/run-program';

const program = fileURLToPath(new URL('../../../../scripts/lab-base', import.meta.url));
const timeoutMs = 20 * 60_000;

/** The directory of another Debian for hosts of a lab. It is made once per machine. */
export async function labBase(suite: 'trixie' | 'forky'): Promise<string> {
  const { code, stdout, stderr } = await runProgram(program, [suite], {
    env: process.env,
    timeoutMs,
  });
  if (code !== 0) throw new Error(`scripts/lab-base ${suite}: ${stderr}`);
  return stdout.trim();
}
