import { exitCodes, UserError } from '@krillmanager/core';
import { UnfitRelease } from '@krillmanager/plan';
import type { CommandMachine } from '../run/machine.ts';

/** Exit codes that say nothing about the release: usage, no confirmation, another run. */
const refusals = [2, 3, 4];

/**
 * Lets the services change to the installed release. That release runs the command, because only it
 * knows its services.
 * @throws UnfitRelease if the services do not work with it
 */
export async function applyRelease(
  installed: Pick<CommandMachine['installed'], 'run'>,
  json: boolean,
): Promise<void> {
  const code = await installed.run(['upgrade', ...(json ? ['--json'] : [])]);
  if (code === exitCodes.ok) return;
  if (code === null || refusals.includes(code)) {
    throw new UserError('the services have not followed the release yet', {
      hint: 'run "krillmanager upgrade" to go on',
      exitCode: exitCodes.notConverged,
    });
  }
  throw new UnfitRelease('the services do not work with the new release');
}
