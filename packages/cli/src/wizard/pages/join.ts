import { filterNodes, type Ip } from '@krillmanager/core';
import { askText, log } from '../../ask.ts';
import type { Answers } from '../answers.ts';
import type { Ask, Surroundings } from './surroundings.ts';

const addedServers = ({ isAlone, others }: Answers, { members }: Surroundings): readonly Ip[] =>
  isAlone ? [] : others.filter((ip) => !members.includes(ip));

/** The new servers on which no agent runs yet. */
const silentServers = (answers: Answers, server: Surroundings): Promise<readonly Ip[]> =>
  filterNodes(addedServers(answers, server), async (ip) => !(await server.isAnswering(ip)));

const prepareSlaves: Ask = (server) => ({
  when: async (answers) => (await silentServers(answers, server)).length > 0,
  ask: async (answers) => {
    const unprepared = await silentServers(answers, server);
    if (unprepared.length === 0) return answers;
    log(`\nInstall the same package on ${unprepared.join(', ')}, and run this there as root.`);
    log('Keep the join secret that it prints. You paste it here next.\n');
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

/** These come first, because an operator who lacks one stops the wizard, and loses the answers so far. */
const joinSecrets: Ask = (server) => ({
  when: async (answers) => (await server.findUnproven(addedServers(answers, server))).length > 0,
  ask: async (answers) => {
    await server.askJoinSecrets(await server.findUnproven(addedServers(answers, server)));
    return answers;
  },
});

export const join: readonly Ask[] = [prepareSlaves, joinSecrets];
