import { adviseOnPath, agentUnit, messageOf, UserError } from '@krillmanager/core';
import type { CommandMachine } from '../run/machine.ts';

/** Adds systemd's reason to the error of an agent that does not answer, and a cause in our paths. */
export async function explainSilentAgent(
  cause: unknown,
  { explainUnit, inspectPaths }: Pick<CommandMachine['server'], 'explainUnit' | 'inspectPaths'>,
): Promise<never> {
  const reason = await explainUnit(agentUnit).catch(() => null);
  if (reason === null) throw cause;
  const remedies = (await inspectPaths({ hasBrick: false }))
    .filter(({ kind }) => kind === 'no-link' || kind === 'execute')
    .map((problem) => adviseOnPath('this server', problem))
    .map(({ what, todo }) => `${what}: ${todo}`);
  const hint =
    remedies.join('. ') ||
    `see "journalctl -u ${agentUnit}", then run "systemctl start ${agentUnit}". On a server that is in no cluster yet, "krillmanager init" starts it`;
  throw new UserError(`${messageOf(cause)}: ${reason}`, { hint, cause });
}
