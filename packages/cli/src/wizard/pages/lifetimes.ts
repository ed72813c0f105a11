import { weekendLifetimes } from '@krillmanager/core';
import { askChoice, log } from '../../ask.ts';
import type { Ask } from './surroundings.ts';

const choices = [
  {
    name: "8 hours, Krill's default",
    value: false,
    description: 'After that, relying parties may drop your ROAs. Somebody has to be on call.',
  },
  {
    name: '72 hours, a weekend',
    value: true,
    description: 'An attacker can then replay a removed ROA for up to 92 hours, instead of 28.',
  },
];

export const lifetimes: Ask = ({ isInitialised }) => ({
  // The operator's own lifetimes stay, and so do those of a backup. Publishers choose theirs.
  when: ({ backup, krill: { mode, settings = {} } }) =>
    mode !== 'repository' &&
    backup === null &&
    (coversWeekend(settings) ||
      !Object.keys(settings).some((key) => key.startsWith('timing_publish_'))),
  ask: async (answers) => {
    const { settings: current = {}, ...krill } = answers.krill;
    const isLong = await askChoice(
      'ROAs stay valid while Krill is down for:',
      choices,
      coversWeekend(current),
    );
    if (isInitialised && isLong !== coversWeekend(current))
      log('  Afterwards, run "krillmanager reissue", so that this applies at once.');
    const settings = Object.fromEntries([
      ...Object.entries(current).filter(([key]) => !(key in weekendLifetimes)),
      ...(isLong ? Object.entries(weekendLifetimes) : []),
    ]);
    return {
      ...answers,
      krill: { ...krill, ...(Object.keys(settings).length > 0 && { settings }) },
    };
  },
});

const coversWeekend = (settings: Readonly<Record<string, unknown>>): boolean =>
  Object.entries(weekendLifetimes).every(([key, hours]) => settings[key] === hours);
