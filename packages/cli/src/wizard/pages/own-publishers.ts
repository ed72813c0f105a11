import { keyFault, wordsOfList } from '@krillmanager/core';
import { askText, log } from '../../ask.ts';
import { fitTerminal } from '../../render/fit-terminal.ts';
import type { Ask } from './surroundings.ts';

const explanation =
  'Third parties may withdraw their ROAs without a hold, and expire without an alert. So type the publisher_handle of each CA of your own, or nothing if you only host others.';

/** A repository without a CA cannot tell the operator's CAs from third parties. */
export const ownPublishers: Ask = () => ({
  // The backup of a cluster has the list.
  when: ({ krill, backup }) => krill.mode === 'repository' && backup?.text == null,
  ask: async (answers) => {
    const current = answers.ownPublishers?.join(', ');
    log(fitTerminal(explanation, 2));
    const text = await askText({
      message: 'Your own CAs:',
      ...(current && { default: current }),
      fault: (typed) => (typed === '' ? null : keyFault('publishers.own', typed)),
    });
    return text === '' ? answers : { ...answers, ownPublishers: wordsOfList(text) };
  },
});
