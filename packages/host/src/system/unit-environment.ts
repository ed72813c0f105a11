import { readFile } from 'node:fs/promises';
import { runCommand } from '../run.ts';
import { systemPath } from './system-path.ts';

/** systemd gives a unit no home directory, and many programs look for their settings there. */
const defaults = { PATH: systemPath, HOME: '/root' };

/** By these, another program would speak to systemd in the unit's name. */
const systemdVariables =
  /^(NOTIFY_SOCKET|WATCHDOG_\w+|JOURNAL_STREAM|INVOCATION_ID|SYSTEMD_EXEC_PID)$/;

/** The variables of a running unit, with those of the operator's drop-in files. */
export async function unitEnvironment(unit: string): Promise<Readonly<Record<string, string>>> {
  const text = await runCommand(['systemctl', 'show', '--property=MainPID', '--value', unit])
    .then(({ stdout }) => readFile(`/proc/${Number(stdout)}/environ`, 'utf8'))
    .catch(() => '');
  const variables = [...text.matchAll(/([^=\0]+)=([^\0]*)/g)]
    .map(([, name = '', value = '']) => [name, value] as const)
    .filter(([name]) => !systemdVariables.test(name));
  return { ...defaults, ...Object.fromEntries(variables) };
}
