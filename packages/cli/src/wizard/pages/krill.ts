import { keyFault } from '@krillmanager/core';
import { askChoice, askText } from '../../ask.ts';
import type { Ask } from './surroundings.ts';

export const krill: readonly Ask[] = [
  ({ isInitialised }) => ({
    when: ({ backup }) => !isInitialised && backup === null,
    ask: async (answers) => {
      const own = {
        name: 'your own',
        value: 'own' as const,
        description: 'These servers publish what your CA signs, over RRDP and rsync.',
      };
      const thirdParty = {
        name: "a third party's, such as that of your RIR",
        value: 'third-party' as const,
        description: 'Less to look after, if it is offered to you. Only Krill runs here.',
      };
      const withoutCa = {
        name: 'your own, without a CA',
        value: 'repository' as const,
        description: 'Only a publication server, for CAs that run elsewhere.',
      };
      const { mode: current, ca, ...rest } = { ca: 'ca', ...answers.krill };
      const defaultValue = current === 'testbed' ? 'own' : current;
      const mode = await askChoice('Repository:', [own, thirdParty, withoutCa], defaultValue);
      return {
        ...answers,
        krill: mode === 'repository' ? { ...rest, mode } : { ...rest, mode, ca },
      };
    },
  }),
  ({ isInitialised }) => ({
    // A plain Krill may have several.
    when: ({ backup, krill }) =>
      !isInitialised && 'ca' in krill && (backup === null || backup.cas.length > 1),
    ask: async (answers) => {
      const { krill, backup } = answers;
      if (!('ca' in krill)) return answers;
      const ca = await askText({
        message: 'Name of your CA:',
        default: krill.ca,
        fault: (text) =>
          backup !== null && !backup.cas.includes(text)
            ? `this Krill has ${backup.cas.join(', ')}`
            : keyFault('krill.ca', text),
      });
      return { ...answers, krill: { ...krill, ca } };
    },
  }),
];
