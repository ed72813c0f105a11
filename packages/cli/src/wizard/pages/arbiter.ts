import type { Ip } from '@krillmanager/core';
import { askChoice } from '../../ask.ts';
import type { Ask } from './surroundings.ts';

/** A backup's arbiter was a small server. A new one at its address need not be. */
export const arbiter: Ask = ({ addressTowards }) => ({
  when: ({ backup, isAlone }) => !isAlone && backup?.configuration.storage.arbiter !== undefined,
  ask: async (answers) => {
    const { backup, others } = answers;
    const former = backup?.configuration.storage.arbiter;
    const ownAddresses = await Promise.all(others.slice(0, 1).map(addressTowards));
    const choices = [
      { name: 'none', value: null, description: 'Each brick has all the data.' },
      ...[...ownAddresses, ...others].map((ip) => ({
        name: ip,
        value: ip,
        description: 'Its brick has file names but no data. This is permanent.',
      })),
    ];
    const preset = choices.find(({ value }) => value === (answers.arbiter ?? former))?.value;
    const question = `The former arbiter was ${former}. The new one:`;
    return {
      ...answers,
      arbiter: await askChoice<Ip | null>(question, choices, preset ?? null),
    };
  },
});
