import { installedRelease } from '@krillmanager/host';
import { openMachine } from '@krillmanager/machine/machine';
import { checkBrickAtBoot } from '@krillmanager/storage/reverts/check-at-boot';
import { pino } from 'pino';
import { runAgent } from './run-agent.ts';

/** The main function of krillmanager-agent.service. Its log goes to the journal. */
export async function agentMain(): Promise<number> {
  const stop = new AbortController();
  // The listeners stay. While a child runs, execa kills a process that has none left.
  for (const name of ['SIGTERM', 'SIGINT'] as const) process.on(name, () => stop.abort());
  const logger = pino({ base: null, timestamp: false }, pino.destination(1));
  await runAgent(openMachine(), await installedRelease(), logger, stop.signal);
  return 0;
}

/** The main function of krillmanager-brick.service. */
export async function checkBrickMain(): Promise<number> {
  await checkBrickAtBoot(openMachine(), (line) => process.stderr.write(`${line}\n`));
  return 0;
}
