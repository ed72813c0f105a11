import { usageError } from '@krillmanager/core';
import { typedWord } from '@krillmanager/core/decode-text';
import { type Command, InvalidArgumentError, Option } from 'commander';

type InitOption =
  'slaveIps' | 'slave' | 'master' | 'joinSecretFile' | 'advertise' | 'wait' | 'waitSlaves';
type Text =
  | InitOption
  | 'config'
  | 'role'
  | 'passwordFile'
  | 'tail'
  | 'for'
  | 'since'
  | 'until'
  | 'ca'
  | 'from'
  | 'caFile'
  | 'server'
  | 'user'
  | 'tokenFile'
  | 'message'
  | 'routes'
  | 'branch'
  | 'rsync'
  | 'textfile'
  | 'without'
  | 'krillConf';
type Flag =
  | 'wizard'
  | 'allowRevoked'
  | 'keepPassword'
  | 'private'
  | 'useLetsEncryptStaging'
  | 'dryRun'
  | 'yes'
  | 'input'
  | 'json'
  | 'watch'
  | 'quiet'
  | 'force'
  | 'follow'
  | 'rollback'
  | 'defaults'
  | 'lastCopy'
  | 'exitCode'
  | 'allowRemoval'
  | 'csv'
  | 'local';
/** These may be given several times. */
type List = 'base' | 'allowInvalid';

/** The options of all commands. Each command reads its own. `input` is false with --no-input. */
export type Options = Readonly<
  Partial<Record<Text, string> & Record<Flag, boolean> & Record<List, readonly string[]>>
>;

/**
 * Merges the options before and after the command. A default in one place does not override a value
 * in the other.
 * @throws UserError (usage) if the command does not know an option before it, or if an option has
 * two values. To ignore such an option could do more than the operator wants.
 */
export function givenOptions(command: Command): Options {
  const ancestors = ancestorsOf(command).toReversed();
  for (const each of ancestors) refuseUnknown(each, command);
  const levels = [...ancestors, command].map(explicitOptions);
  refuseConflict(levels, command);
  return Object.assign({}, ...levels);
}

function refuseConflict(levels: readonly Record<string, unknown>[], command: Command): void {
  for (const [name, value] of levels.flatMap((each) => Object.entries(each))) {
    if (levels.every((each) => (each[name] ?? value) === value)) continue;
    const long = command.options.find((option) => option.attributeName() === name)?.long ?? name;
    throw usageError(
      `\`${long}\` is given twice, before and after \`${nameOf(command)}\``,
      'nothing was done; give it once',
    );
  }
}

const ancestorsOf = ({ parent }: Command): readonly Command[] =>
  parent === null ? [] : [parent, ...ancestorsOf(parent)];

const explicitOptions = (command: Command): Record<string, unknown> =>
  Object.fromEntries(Object.entries(command.opts()).filter(([name]) => isExplicit(command, name)));

const isExplicit = (command: Command, name: string): boolean =>
  command.getOptionValueSource(name) !== 'default';

function refuseUnknown(ancestor: Command, command: Command): void {
  // To ignore --yes does no harm: a command without it never asks.
  const known = ['yes', ...command.options.map((option) => option.attributeName())];
  const unknownOptions = ancestor.options.filter((option) => {
    const name = option.attributeName();
    return (
      ancestor.opts()[name] !== undefined && isExplicit(ancestor, name) && !known.includes(name)
    );
  });
  if (unknownOptions.length === 0) return;
  const names = unknownOptions.map(({ long }) => `\`${long}\``);
  const verb = names.length === 1 ? 'is not an option' : 'are not options';
  throw usageError(
    `${names.join(', ')} ${verb} of \`${nameOf(command)}\``,
    `nothing was done; see "krillmanager help ${nameOf(command)}"`,
  );
}

/** The command's full name, such as "config show". */
export const nameOf = (command: Command): string =>
  [command, ...ancestorsOf(command)]
    .slice(0, -1)
    .map((each) => each.name())
    .toReversed()
    .join(' ');

/** An option that may be given several times. */
export const listOption = (flags: string, description: string): Option =>
  new Option(flags, description).argParser<readonly string[]>((value, previous = []) => [
    ...previous,
    value,
  ]);

/** Refuses a second value, which would silently replace the first one. */
export function takeValuesOnce(command: Command): void {
  for (const option of command.options.filter(({ required, parseArg }) => required && !parseArg)) {
    option.argParser<string>((value, previous) => {
      if (previous !== undefined) throw new InvalidArgumentError('It is given twice.');
      return value;
    });
  }
}

/**
 * Turns `--slave` without a value into `--slave=1`. Otherwise commander would take the next word,
 * the command, as its value. A number after `--slave` is its value. The arguments after `krillc`
 * belong to krillc.
 */
export function spellSlave(argv: readonly string[]): readonly string[] {
  const [first, ...rest] = argv;
  if (first === undefined || first === 'krillc') return argv;
  const word = typedWord(first);
  if (word !== '--slave') return [word, ...spellSlave(rest)];
  const [next, ...others] = rest;
  const hasValue = next !== undefined && /^\d+$/.test(next);
  return hasValue ? [`--slave=${next}`, ...spellSlave(others)] : ['--slave=1', ...spellSlave(rest)];
}
