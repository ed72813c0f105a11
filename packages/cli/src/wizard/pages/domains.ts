import { type Configuration, type Ip, keyFault } from '@krillmanager/core';
import { AskAgain, askChoice, askText, log } from '../../ask.ts';
import { fitTerminal } from '../../render/fit-terminal.ts';
import { describeName } from '../../status/check-names.ts';
import type { Answers } from '../answers.ts';
import type { Ask, Surroundings } from './surroundings.ts';

type Domain = keyof Configuration['domains'];

const hasRepository = ({ krill }: Answers): boolean => krill.mode !== 'third-party';

/** The domains of a restored repository stay. A plain Krill (no `text`) may have had none for its interface. */
const isGiven = (key: Domain, { backup }: Answers): boolean =>
  backup !== null && (key !== 'krill' || backup.text !== null);

const domain =
  (
    key: Domain,
    message: string,
    suggestName: (answers: Answers, server: Surroundings) => string | null | undefined,
  ): Ask =>
  (server) => ({
    when: (answers) =>
      hasRepository(answers) ? !server.isInitialised && !isGiven(key, answers) : key === 'krill',
    ask: async (answers) => {
      const { domains } = answers;
      const defaultName = domains[key] ?? suggestName(answers, server);
      if (key === 'rrdp') log(fitTerminal(whySeparate, 2));
      const name = await askText({
        // Krill's certificates contain the names of its own repository.
        message: `${message}${hasRepository(answers) ? ' (permanent)' : ''}:`,
        ...(defaultName ? { default: defaultName } : {}),
        fault: (text) => keyFault(`domains.${key}`, text),
      });
      const isNewName = !Object.values(domains).includes(name);
      const addresses = [...server.addresses, ...server.serviceAddresses, ...answers.others];
      if (isNewName) await requireExpected(name, addresses, server);
      // Without a repository, the other names lead nowhere.
      const all = { krill: name, rrdp: name, rsync: name };
      return { ...answers, domains: hasRepository(answers) ? { ...domains, [key]: name } : all };
    },
  });

/** Says where a name leads. @throws AskAgain if that is not what the operator wants */
async function requireExpected(name: string, nodes: readonly Ip[], { resolve }: Surroundings) {
  const { isExpected, note } = await describeName(name, nodes, resolve);
  log(fitTerminal(note, 2));
  if (isExpected) return;
  const choices = [
    { name: 'yes', value: true },
    { name: 'no, take another name', value: false },
  ];
  if (!(await askChoice('Use this name?', choices))) throw new AskAgain();
}

/** "rrdp.example.net" for "krill.example.net", and "rrdp.rpki.example.net" for "rpki.example.net". */
const nameFor = (service: Domain, other = ''): string =>
  `${service}.${other.replace(/^(krill|rrdp)\.(?=.+\.)/, '')}`;

const whySeparate =
  'One name for all works, too. But only a service with its own name can move to a CDN later.';

export const domains: readonly Ask[] = [
  domain('krill', "Domain name for Krill's interface", (_answers, { hostName }) => hostName),
  domain('rrdp', 'Domain name for RRDP', (answers) => nameFor('rrdp', answers.domains.krill)),
  domain('rsync', 'Domain name for rsync', (answers) => nameFor('rsync', answers.domains.rrdp)),
];
