import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { decodeText, UserError, usageError } from '@krillmanager/core';
import { describeExit, startOnTerminal } from '@krillmanager/host';
import { isTerminal } from '../ask.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Debian's choice, and what a small system has. */
const usualEditor = 'exec $(command -v editor || command -v nano || command -v vi || echo vi)';

/** A text in a file that only root can read, for an editor. */
export async function openText(name: string, text: string) {
  const directory = await mkdtemp(join(tmpdir(), 'krillmanager-'));
  const file = join(directory, name);
  await writeFile(file, text, { mode: 0o600 });
  return {
    file,
    /** Opens the editor, and returns the text after its end. @throws UserError if it failed */
    edit: async (environment: Environment = process.env): Promise<string> => {
      await runEditor(file, environment);
      return decodeText(await readFile(file));
    },
    remove: () => rm(dirname(file), { recursive: true, force: true }),
  };
}

async function runEditor(file: string, { VISUAL, EDITOR }: Environment): Promise<void> {
  const editor = VISUAL || EDITOR;
  if (!editor && !isTerminal()) {
    throw usageError('an editor needs a terminal', 'or name a program that edits the file: EDITOR');
  }
  // The variables may have options, so a shell reads them, as for git and crontab.
  const command = `${editor || usualEditor} "$1"`;
  // Ctrl-C in the editor is for the editor.
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  const exit = await startOnTerminal(['sh', '-c', command, 'sh', file]);
  process.off('SIGINT', ignore);
  if (!exit.failed) return;
  throw new UserError(`the editor ${editor || ''} failed with ${describeExit(exit)}`, {
    hint: 'nothing was changed; the variable EDITOR names another editor',
  });
}
