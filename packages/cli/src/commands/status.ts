import {
  adviseOnPath,
  agentUnit,
  dayMs,
  exitCodes,
  messageOf,
  UserError,
} from '@krillmanager/core';
import { errorJson, errorText } from '../render/report-error.ts';
import type { Context } from '../run/context.ts';
import type { CommandMachine } from '../run/machine.ts';
import { type ClusterStatus, clusterStatus, ownStatus } from '../status/cluster-status.ts';
import { configurationDrift } from '../status/configuration-drift.ts';
import { statusText } from '../status/print-status.ts';

const watchEveryMs = 2000;
const clearScreen = '\u001b[H\u001b[2J';

/** How to print a status and a failure, for people or for programs. */
export interface StatusFormat {
  readonly show: (status: ClusterStatus) => string;
  readonly fail: (error: unknown) => string;
}

export const forPeople: StatusFormat = { show: statusText, fail: errorText };
export const forPrograms: StatusFormat = {
  show: (status) => `${JSON.stringify(status)}\n`,
  fail: errorJson,
};

/** Exits with 0 if there is no problem. With --watch it runs until it is interrupted. */
export async function statusCommand({ machine, options }: Context): Promise<number> {
  const { json, watch, quiet } = options;
  const { show, fail } = json === true ? forPrograms : forPeople;
  if (watch === true) {
    const prefix = machine.stdout.isTTY && json !== true ? clearScreen : '';
    for await (const text of statusEvery(machine, { show, fail })) {
      machine.stdout.write(`${prefix}${text}`);
    }
  }
  const status = await statusNow(machine);
  if (!(quiet && status.ok)) machine.stdout.write(show(status));
  return status.ok ? exitCodes.ok : exitCodes.failed;
}

/** Yields the status again and again, also if the agent does not answer for a while. */
export async function* statusEvery(
  machine: CommandMachine,
  { show, fail }: StatusFormat,
): AsyncIterable<string> {
  for (;;) {
    yield await statusNow(machine).then(show, fail);
    await machine.clock.sleep(watchEveryMs);
  }
}

async function statusNow(machine: CommandMachine): Promise<ClusterStatus> {
  const { agents, network } = machine;
  const [baseStatus, configuration, release] = await Promise.all([
    ownStatus(agents).then(
      (own) => clusterStatus(own, agents, network.resolve),
      (error: unknown) => explainSilentAgent(error, machine.server),
    ),
    configurationDrift(machine),
    machine.release().catch(() => null),
  ]);
  const notes = [...baseStatus.notes, ...noteOldImages(release?.refreshed, machine.clock.now())];
  const status = { ...baseStatus, notes };
  return configuration === null ? status : { ...status, configuration };
}

/** Adds systemd's reason to the error of an agent that does not answer, and a cause in our paths. */
async function explainSilentAgent(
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

const oldAfterDays = 90;

/** apt does not reach the programs in our images. @param refreshed begins with the images' build date */
export function noteOldImages(refreshed: string | undefined, nowMs: number): readonly string[] {
  if (refreshed === undefined) return [];
  const days = Math.floor((nowMs - Date.parse(refreshed.slice(0, 10))) / dayMs);
  if (days <= oldAfterDays) return [];
  return [
    `NGINX, rsync and OpenSSL lack Debian's security fixes of the last ${days} days: see docs/upgrading.md, "Security fixes"`,
  ];
}
