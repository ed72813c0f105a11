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
    return usageError(plain(message), 'list addresses in one word: --slave-ips=10.0.0.2,10.0.0.3');
  }
  const meant = code === 'commander.unknownOption' ? meantOption(program, argv) : null;
  if (meant !== null) return usageError(plain(message), `did you mean ${meant}?`);
  return usageError(plain(message), `see "krillmanager help${command ? ` ${command}` : ''}"`);
}

/** Commander's message on one line, without its prefix. */
const plain = (message: string): string => message.replace(/^error: /, '').replace(/\n/g, ' ');

/** A list with a space in it: commander takes the second address for a command. */
const hasLooseAddress = (argv: readonly string[]): boolean =>
  argv.some((word, at) => isIp(word) && !/^--[a-z-]+$/.test(argv[at - 1] ?? ''));

/** Commander compares an option with its value, so it finds nothing like `--slaves-ips=…`. */
function meantOption(program: Command, argv: readonly string[]): string | null {
  const commands = program.commands.flatMap((each) => [each, ...each.commands]);
  const all = [program, ...commands].flatMap(({ options }) => options);
  const known = all.flatMap(({ long }) => long ?? []);
  const names = argv.flatMap((word) => /^(--[^=]+)=/.exec(word)?.[1] ?? []);
  const unknown = names.find((name) => !known.includes(name));
  return unknown === undefined ? null : nearest(unknown, known);
}
