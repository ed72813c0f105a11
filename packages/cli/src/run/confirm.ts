import { exitCodes, UserError } from '@krillmanager/core';
import type { Options } from '../given-options.ts';
import type { Stream } from './machine.ts';

export interface SevereAct {
  /** Completes "… needs a confirmation". */
  readonly what: string;
  readonly warnings: readonly string[];
  readonly word: string;
}

export const canAsk = ({ input = true }: Options, stderr: Stream): boolean =>
  input && process.stdin.isTTY === true && stderr.isTTY === true;

/** @throws UserError (exit 3) unless the operator types the word or gives --yes. */
export async function confirm(
  { what, warnings, word }: SevereAct,
  options: Options,
  stderr: Stream,
): Promise<void> {
  if (options.yes) return;
  const lines = warnings.map((line) => `  ${line}\n`).join('');
  if (!canAsk(options, stderr)) {
    throw new UserError(`${what} needs a confirmation:\n${lines.trimEnd()}`, {
      hint: 'nothing was changed; add --yes to confirm',
      exitCode: exitCodes.notConfirmed,
    });
  }
  stderr.write(`${what}:\n${lines}`);
  await requireWord({ what, word }, ask);
}

type Ask = (word: string) => Promise<string>;

/** @throws UserError (exit 3) for another word and for no answer: Ctrl-C means no. */
export async function requireWord({ what, word }: Pick<SevereAct, 'what' | 'word'>, ask: Ask) {
  const answer = await ask(word).catch(() => null);
  // Enter alone is never a confirmation.
  if (word !== '' && answer?.trim() === word) return;
  throw new UserError(`${what} was not confirmed`, {
    hint: 'nothing was changed',
    exitCode: exitCodes.notConfirmed,
  });
}

// Imported late: most runs ask nothing, and the client that npm installs loads each module from its source.
const ask: Ask = async (word) =>
  (await import('../ask.ts')).askText({ message: `Type ${word} to go on:` });
