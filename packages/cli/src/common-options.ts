import { Option } from 'commander';

export const [yes, noInput, dryRun, json] = [
  new Option('--yes', 'do not ask for confirmation'),
  new Option('--no-input', 'never ask: exit with code 3 if a confirmation is needed'),
  new Option('--dry-run', 'print what would be done, and change nothing'),
  new Option('--json', 'print JSON on standard output'),
];

/** For the commands that never ask, so that scripts can always pass it. */
export const unneededYes = new Option('--yes').hideHelp();
