import { styleText } from 'node:util';
import { input, password, select } from '@inquirer/prompts';
import { exitCodes, Secret, UserError } from '@krillmanager/core';
import { hangUp, noteHangUp } from './hang-up.ts';
import { fitTerminal } from './render/fit-terminal.ts';

/** The operator wants to give another answer to the same question. */
export class AskAgain extends Error {}

/** The operator pressed Ctrl-C at a question. Questions come before the first change. */
export class Stopped extends UserError {
  constructor() {
    super('stopped', { hint: 'nothing was written or changed', exitCode: exitCodes.notConfirmed });
  }
}

/** The operator pressed Esc, to see the previous question again. At the first question, the command stops. */
export class WentBack extends Stopped {}

export const log = (line: string): void => void process.stderr.write(`${line}\n`);

export const isTerminal = (): boolean =>
  process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY;

interface TextQuestion {
  readonly message: string;
  readonly default?: string;
  /** Why the answer cannot be used; null if it can. */
  readonly fault?: (text: string) => string | null | Promise<string | null>;
}

export async function askText({
  message,
  default: defaultValue,
  fault = () => null,
}: TextQuestion): Promise<string> {
  let isValid = false;
  const text = await ask((context) =>
    input(
      {
        message,
        ...(defaultValue === undefined ? {} : { default: defaultValue }),
        validate: async (text) => {
          const problem = await fault(text.trim());
          isValid = problem === null;
          return problem === null || fitTerminal(problem, 2).trimStart();
        },
        // Otherwise the last error message stays below a valid answer.
        theme: {
          style: { error: (what: string) => (isValid ? '' : styleText('red', `> ${what}`)) },
        },
      },
      context,
    ),
  );
  return text.trim();
}

/** Asks with masked input. Of a pasted line it takes the last word, so a label before the secret does no harm. */
export async function askSecret(
  message: string,
  fault: (secret: Secret) => Promise<string | null>,
): Promise<Secret> {
  // A prompt's own validation would keep the wrong text, which nobody can correct unseen.
  for (;;) {
    // The prompt would show a tick for any answer.
    const line = await ask((context) =>
      password({ message, mask: true }, { ...context, clearPromptOnDone: true }),
    );
    const secret = new Secret(line.trim().split(/\s/).at(-1) ?? '');
    const problem = await fault(secret);
    if (problem === null) {
      log(`${styleText('green', '✔', { stream: process.stderr })} ${message} accepted`);
      return secret;
    }
    log(styleText('red', fitTerminal(`✗ ${problem}`), { stream: process.stderr }));
  }
}

interface Choice<T> {
  readonly name: string;
  readonly value: T;
  readonly description?: string;
}

export const askChoice = <T>(
  message: string,
  choices: readonly Choice<T>[],
  defaultValue?: T,
): Promise<T> =>
  ask((context) =>
    select(
      {
        message,
        choices: choices.map((choice) => ({
          ...choice,
          ...(choice.description && { description: fitTerminal(choice.description) }),
        })),
        ...(defaultValue === undefined ? {} : { default: defaultValue }),
        theme: { style: { keysHelpTip: () => '' } },
      },
      context,
    ),
  );

interface Context {
  readonly output: NodeJS.WriteStream;
  readonly signal: AbortSignal;
  clearPromptOnDone: boolean;
}

/** On standard error, because data goes to standard output. */
async function ask<T>(start: (context: Context) => Promise<T>): Promise<T> {
  if (hangUp.aborted) throw new Stopped();
  const escapeKey = new AbortController();
  const signal = AbortSignal.any([escapeKey.signal, hangUp]);
  const context = { output: process.stderr, signal, clearPromptOnDone: false };
  const onKey = (_text: string, { name }: { readonly name?: string }): void => {
    if (name !== 'escape') return;
    // Esc erases the unanswered question from the screen.
    context.clearPromptOnDone = true;
    escapeKey.abort();
  };
  process.stdin.on('keypress', onKey);
  try {
    const answer = start(context);
    // readline's listener would end the process at a closed terminal, before it has removed unpacked keys.
    process.stdin.removeAllListeners('error').on('error', noteHangUp);
    return await answer;
  } catch (error) {
    if (hangUp.aborted) throw new Stopped();
    if (escapeKey.signal.aborted) throw new WentBack();
    if (error instanceof Error && error.name === 'ExitPromptError') throw new Stopped();
    throw error;
  } finally {
    process.stdin.off('keypress', onKey);
  }
}
