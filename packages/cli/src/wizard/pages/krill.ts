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
      const foreign = {
        name: "a third party's, such as that of your RIR",
        value: 'third-party' as const,
        description: 'Less to look after, if it is offered to you. Only Krill runs here.',
      };
      const { mode, ...rest } = answers.krill;
      const usual = mode === 'third-party' ? mode : 'own';
      const chosen = await askChoice('Repository:', [own, foreign], usual);
      const ca = 'ca' in rest ? rest.ca : 'ca';
      return { ...answers, krill: { ...rest, mode: chosen, ca } };
    },
  }),
  ({ isInitialised }) => ({
    // A plain Krill may have several.
    when: ({ backup }) => !isInitialised && (backup === null || backup.cas.length > 1),
    ask: async (answers) => {
      const { krill, backup } = answers;
      if (krill.mode === 'testbed') return answers;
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
