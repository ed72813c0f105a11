import { type Ip, messageOf, parseIp, paths, type Secret, UserError } from '@krillmanager/core';
import { askText, say } from '../../ask.ts';
import type { Answers } from '../answers.ts';
import type { Ask, SlaveState, Surroundings } from './surroundings.ts';

/** The servers that are no nodes yet, and are in this state. */
async function newServers(
  state: SlaveState,
  { isAlone, others, join }: Answers,
  { members, slaveState, joinSecret }: Surroundings,
): Promise<readonly Ip[]> {
  const added = isAlone ? [] : others.filter((ip) => !members.includes(ip));
  const states = await Promise.all(added.map((ip) => slaveState(ip, join?.secret ?? joinSecret)));
  return added.filter((_ip, at) => states[at] === state);
}

const secretFile: Ask = (around) => ({
  when: async (answers) => (await newServers('otherSecret', answers, around)).length > 0,
  ask: async (answers) => {
    let result = answers;
    const fault = async (file: string): Promise<string | null> => {
      result = { ...answers, join: { file, secret: await around.readSecret(file) } };
      const refusing = await newServers('otherSecret', result, around);
      if (refusing.length === 0) return null;
      return `the secret on ${refusing.join(', ')} is another one: copy its file here, or run "krillmanager --slave=1 init" there again with this one`;
    };
    const guarded = await newServers('otherSecret', answers, around);
    say(`  A join secret is required by ${guarded.join(', ')}. Copy its file to this server.`);
    await askText({
      message: 'File with the join secret:',
      default: answers.join?.file ?? paths.joinSecret,
      fault: (file) => fault(file).catch(withHint),
    });
    return result;
  },
});

const withHint = (error: unknown): string =>
  error instanceof UserError && error.hint ? `${error.message}\n${error.hint}` : messageOf(error);

const quoted = (secret: Secret): string => {
  const word = secret.reveal();
  return /^\w+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
};

const preparation: Ask = (around) => ({
  when: async (answers) => (await newServers('silent', answers, around)).length > 0,
  ask: async (answers) => {
    const unprepared = await newServers('silent', answers, around);
    if (unprepared.length === 0) return answers;
    const [first = parseIp('127.0.0.1')] = answers.others;
    const own = await around.addressTowards(first);
    const file = paths.joinSecret;
    say(`\nInstall the same package on ${unprepared.join(', ')}, and run this there as root.`);
    say('The secret in it lets the servers recognise each other.\n');
    // echo is built into the shell, so the secret is in no process's arguments.
    say(
      `  echo ${quoted(answers.join?.secret ?? around.joinSecret)} | install -D -m 600 /dev/stdin ${file} && krillmanager --slave=1 --master=${own} --join-secret-file=${file} init\n`,
    );
    await askText({
      message: 'Press Enter when it says "Slave initialized" everywhere.',
      fault: async () => {
        const silent = await newServers('silent', answers, around);
        if (silent.length === 0) return null;
        return `${silent.join(', ')} does not answer on port 9655: run the command there, or press Esc to correct the address`;
      },
    });
    return answers;
  },
});

/**
 * The secret of servers that wait already goes into the command for the others. It is checked again
 * afterwards, because the operator may have started those with a file of their own.
 */
export const join: readonly Ask[] = [secretFile, preparation, secretFile];
