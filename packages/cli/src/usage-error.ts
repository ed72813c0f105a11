import { isIp, nearest, type UserError, usageError } from '@krillmanager/core';
import type { Command, CommanderError } from 'commander';

/** Turns commander's error into one that says what to write instead. */
export function explainUsage(
  { code, message }: CommanderError,
  program: Command,
  argv: readonly string[],
): UserError {
  if (code === 'commander.help') {
    return usageError('a command is missing', 'the commands are listed above');
  }
  const command = program.commands.find((each) => argv.includes(each.name()))?.name();
  if ((command ?? 'init') === 'init' && hasLooseAddress(argv)) {
    return usageError(
      oneLine(message),
      'list addresses in one word: --slave-ips=10.0.0.2,10.0.0.3',
    );
  }
  if (command === 'aspas' && message.includes("unknown command 'history'"))
    return usageError(oneLine(message), '"krillmanager roas history" shows changes of ASPAs, too');
  const suggestion = code === 'commander.unknownOption' ? suggestOption(program, argv) : null;
  if (suggestion !== null) return usageError(oneLine(message), `did you mean ${suggestion}?`);
  return usageError(oneLine(message), `see "krillmanager help${command ? ` ${command}` : ''}"`);
}

/** Commander's message on one line, without its prefix. */
const oneLine = (message: string): string => message.replace(/^error: /, '').replace(/\n/g, ' ');

/** A list with a space in it: commander takes the second address for a command. */
const hasLooseAddress = (argv: readonly string[]): boolean =>
  argv.some((word, at) => isIp(word) && !/^--[a-z-]+$/.test(argv[at - 1] ?? ''));

/** Commander compares an option with its value, so it finds nothing like `--slaves-ips=…`. */
function suggestOption(program: Command, argv: readonly string[]): string | null {
  const commands = program.commands.flatMap((each) => [each, ...each.commands]);
  const allOptions = [program, ...commands].flatMap(({ options }) => options);
  const validNames = allOptions.flatMap(({ long }) => long ?? []);
  const names = argv.flatMap((word) => /^(--[^=]+)=/.exec(word)?.[1] ?? []);
  const unknownName = names.find((name) => !validNames.includes(name));
  return unknownName === undefined ? null : nearest(unknownName, validNames);
}
