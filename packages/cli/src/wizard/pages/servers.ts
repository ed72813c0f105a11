import { type Ip, keyFault, messageOf, parseIp, paths, wordsOfList } from '@krillmanager/core';
import { askChoice, askText, say, WentBack } from '../../ask.ts';
import { parseSlaveIps, requireOneFamily } from '../../init/parse-options.ts';
import type { Answers } from '../answers.ts';
import type { Ask } from './surroundings.ts';

const isAlone: Ask = () => ({
  ask: async (answers) => {
    const alone = {
      name: 'this server only',
      value: true,
      description: 'Enough to begin. You can add others later, and clients do not notice it.',
    };
    const several = {
      name: 'this server and others',
      value: false,
      description: 'With three or more, the service goes on if one fails.',
    };
    const isAlone = await askChoice('Servers:', [alone, several], answers.isAlone);
    return { ...answers, isAlone };
  },
});

const isSeveral = ({ isAlone }: Answers): boolean => !isAlone;

const none = (usual: Ip | undefined): string =>
  usual === undefined ? 'Enter if there is none' : 'Backspace and Enter if there is none';

/** Asks for one address after the other. Esc takes back the last one. */
const others: Ask = ({ addresses }) => ({
  when: isSeveral,
  ask: async (answers) => {
    let ips: readonly Ip[] = [];
    for (;;) {
      const isEnough = ips.length >= 2;
      const usual = answers.others[ips.length];
      try {
        const text = await askText({
          message: `Address of server ${ips.length + 2}${isEnough ? ` (${none(usual)})` : ''}:`,
          ...(usual === undefined ? {} : { default: usual }),
          fault: (typed) => (isEnough && typed === '' ? null : addressFault(typed, ips, addresses)),
        });
        if (text === '') return { ...answers, others: ips };
        ips = [...ips, ...wordsOfList(text).map(parseIp)];
      } catch (error) {
        if (!(error instanceof WentBack) || ips.length === 0) throw error;
        ips = ips.slice(0, -1);
      }
    }
  },
});

function addressFault(text: string, before: readonly Ip[], own: readonly Ip[]): string | null {
  if (text === '') return 'a cluster needs one server, or three and more';
  const fault = keyFault('nodes', text);
  if (fault !== null) return fault;
  try {
    requireOneFamily(parseSlaveIps([...before, text].join(), own));
    return null;
  } catch (error) {
    return messageOf(error).replace('--slave-ips: ', '');
  }
}

const quoted = (word: string): string =>
  /^\w+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

const preparation: Ask = ({ members, addressTowards, isReady, joinSecret }) => ({
  when: ({ isAlone, others: ips }) => !isAlone && ips.some((ip) => !members.includes(ip)),
  ask: async (answers) => {
    const added = answers.others.filter((ip) => !members.includes(ip));
    const [first = parseIp('127.0.0.1')] = answers.others;
    const own = await addressTowards(first);
    const file = paths.joinSecret;
    say(`\nInstall the same package on ${added.join(', ')}, and run this there as root.`);
    say('The secret in it lets the servers recognise each other.\n');
    // echo is built into the shell, so the secret is in no process's arguments.
    say(
      `  echo ${quoted(joinSecret.reveal())} | install -D -m 600 /dev/stdin ${file} && krillmanager --slave=1 --master=${own} --join-secret-file=${file} init\n`,
    );
    await askText({
      message: 'Press Enter when it says "Slave initialized" everywhere.',
      fault: async () => {
        const found = await Promise.all(added.map(isReady));
        const silent = added.filter((_ip, at) => !found[at]);
        if (silent.length === 0) return null;
        return `${silent.join(', ')} does not answer on port 9655: run the command there, or press Esc to correct the address`;
      },
    });
    return answers;
  },
});

export const servers: readonly Ask[] = [isAlone, others, preparation];
