import { type Ip, keyFault, messageOf, parseIp, wordsOfList } from '@krillmanager/core';
import { askChoice, askText, WentBack } from '../../ask.ts';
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
      description: 'With three or more, the service continues if one fails.',
    };
    const isAlone = await askChoice('Servers:', [alone, several], answers.isAlone);
    return { ...answers, isAlone };
  },
});

const isSeveral = ({ isAlone }: Answers): boolean => !isAlone;

const skipHint = (defaultValue: Ip | undefined): string =>
  defaultValue === undefined ? 'Enter if there is none' : 'Backspace and Enter if there is none';

/** Asks for one address after the other. Esc takes back the last one. */
const others: Ask = ({ addresses }) => ({
  when: isSeveral,
  ask: async (answers) => {
    let ips: readonly Ip[] = [];
    for (;;) {
      const isEnough = ips.length >= 2;
      const defaultValue = answers.others[ips.length];
      try {
        const text = await askText({
          message: `Address of server ${ips.length + 2}${isEnough ? ` (${skipHint(defaultValue)})` : ''}:`,
          ...(defaultValue === undefined ? {} : { default: defaultValue }),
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

function addressFault(text: string, earlierIps: readonly Ip[], own: readonly Ip[]): string | null {
  if (text === '') return 'a cluster needs one server, or three and more';
  const fault = keyFault('nodes', text);
  if (fault !== null) return fault;
  try {
    requireOneFamily(parseSlaveIps([...earlierIps, text].join(), own));
    return null;
  } catch (error) {
    return messageOf(error).replace('--slave-ips: ', '');
  }
}

export const servers: readonly Ask[] = [isAlone, others];
