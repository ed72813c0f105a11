import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { print, seconds } from './print.ts';
import { nothing, type Tally } from './tally.ts';

export const allChecks = ['format', 'lint', 'types', 'unused', 'scripts'] as const;
export type CheckName = (typeof allChecks)[number];

export const runCheck = (name: CheckName): Promise<Tally> =>
  name === 'scripts'
    ? runStep(name, 'scripts/test.d/check-scripts')
    : runStep(name, process.execPath, '--run', name);

/** Runs a check or a build. It shows the output only if that fails. */
export async function runStep(
  name: string,
  program: string,
  ...words: readonly string[]
): Promise<Tally> {
  const began = seconds();
  print(`${name} …`);
  try {
    await promisify(execFile)(program, words, { maxBuffer: 2 ** 28 });
    print(`✓ ${name}: ${seconds(began)} s`);
    return { ...nothing, passed: 1 };
  } catch (error) {
    // The message has the standard error.
    const { stdout = '', message } = error as Error & { stdout?: string };
    console.log(`${stdout}${message}`);
    return { ...nothing, failures: [name] };
  }
}
