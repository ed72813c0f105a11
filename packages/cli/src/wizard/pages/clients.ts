import { keyFault, wordsOfList } from '@krillmanager/core';
import { askChoice, askText, log } from '../../ask.ts';
import type { Ask } from './surroundings.ts';

const everywhere = '0.0.0.0/0,::/0';

/** NGINX answers 421 for "localhost", so the browser has to ask for Krill's name. */
const throughTunnel = (name = 'NAME'): string =>
  `With 127.0.0.1, you reach it only through an SSH tunnel:
  ssh -L 8443:127.0.0.1:443 THIS-SERVER
Add "127.0.0.1 ${name}" to your computer's hosts file, and open
  https://${name}:8443/ui`;

export const clients: readonly Ask[] = [
  () => ({
    ask: async (answers) => {
      const isOpen = answers.clients.join() === everywhere;
      const all = {
        name: 'all addresses',
        value: true,
        description: "They still need the administrator's token.",
      };
      const some = {
        name: 'only some addresses',
        value: false,
        description:
          'Recommended. Relying parties, publishers, child CAs and krillc are not limited.',
      };
      const open = await askChoice("Who may reach Krill's interface:", [some, all], isOpen);
      if (open === isOpen) return answers;
      return { ...answers, clients: open ? everywhere.split(',') : [] };
    },
  }),
  ({ operator }) => ({
    when: (answers) => answers.clients.join() !== everywhere,
    ask: async (answers) => {
      const defaultValue = answers.clients.join(', ') || (operator ?? '127.0.0.1');
      if (defaultValue === '127.0.0.1') log(throughTunnel(answers.domains.krill));
      const text = await askText({
        message: 'Their addresses or networks:',
        default: defaultValue,
        fault: (typed) =>
          typed === '' ? 'type one or more, such as 192.0.2.0/24' : keyFault('access.krill', typed),
      });
      return { ...answers, clients: wordsOfList(text) };
    },
  }),
];
