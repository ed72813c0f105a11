import { filterNodes, type Ip } from '@krillmanager/core';
import { askText, log } from '../../ask.ts';
import type { Answers } from '../answers.ts';
import type { Ask, Surroundings } from './surroundings.ts';

/** The new servers on which no agent runs yet. */
function silentServers(
  { isAlone, others }: Answers,
  { members, isAnswering }: Surroundings,
): Promise<readonly Ip[]> {
  const added = isAlone ? [] : others.filter((ip) => !members.includes(ip));
  return filterNodes(added, async (ip) => !(await isAnswering(ip)));
}

/** `init` asks for their join secrets later, before it shows its plan. */
export const join: Ask = (server) => ({
  when: async (answers) => (await silentServers(answers, server)).length > 0,
  ask: async (answers) => {
    const unprepared = await silentServers(answers, server);
    if (unprepared.length === 0) return answers;
    log(`\nInstall the same package on ${unprepared.join(', ')}, and run this there as root.`);
    log('Keep the join secret that it prints. You paste it here before the plan.\n');
    log('  open-cluster-ports && krillmanager --slave=1 init\n');
    await askText({
      message: 'Press Enter when it says "Slave initialized" everywhere.',
      fault: async () => {
        const silent = await silentServers(answers, server);
        if (silent.length === 0) return null;
        return `${silent.join(', ')} does not answer on port 9655: run the command there, or press Esc to correct the address`;
      },
    });
    return answers;
  },
});
