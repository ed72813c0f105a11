import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf, removeSecrets } from '@krillmanager/core';
import { type Archive, type Argv, ourselves, runCommand, writeArchive } from '@krillmanager/host';
import { program, type ReportPart } from './report-parts.ts';

interface CollectedPart {
  readonly file: string;
  /** The first command that failed, and why. */
  readonly problem: string | null;
}

export interface Report extends Archive {
  readonly parts: readonly CollectedPart[];
}

interface ReportSource {
  /** Of the directory in the archive, so that reports of several servers can be unpacked together. */
  readonly name: string;
  readonly parts: readonly ReportPart[];
  /** See removeSecrets. */
  readonly secrets: readonly string[];
  readonly collected: (part: CollectedPart) => void;
  /** The time limit of one command; 20 s if absent. Our own have three times as long. */
  readonly seconds?: number;
}

/** Parts that are collected at a time. Each `krillmanager` process uses up to 100 MB. */
const concurrency = 3;
/** Of each command's output, the end is kept. */
const maxCharacters = 2_000_000;

/** Runs all commands, also if some fail, and packs their output without secrets. */
export const makeReport = (file: string, source: ReportSource): Promise<Report> =>
  writeArchive(file, async (work) => {
    const content = join(work, source.name);
    await mkdir(content);
    const parts = await collectAll(content, source);
    return { directory: work, names: [source.name], about: { parts } };
  });

async function collectAll(
  directory: string,
  { parts, secrets, collected, seconds = 20 }: ReportSource,
): Promise<readonly CollectedPart[]> {
  const collectedParts = new Map<string, CollectedPart>();
  const pendingParts = parts.values();
  const clean = (text: string): string => removeSecrets(text, secrets);
  const work = async (): Promise<void> => {
    for (const { file, commands } of pendingParts) {
      const answers = await runAll(commands, seconds);
      const text = answers.map((answer) => partText(answer, file, clean)).join('\n');
      await writeFile(join(directory, file), text, { mode: 0o600 });
      const problem = answers.find((answer) => answer.problem !== null)?.problem ?? null;
      const part = { file, problem: problem && clean(problem) };
      collectedParts.set(file, part);
      collected(part);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return parts.flatMap(({ file }) => collectedParts.get(file) ?? []);
}

interface Answer {
  readonly command: string;
  readonly output: string;
  /** How the command failed, as written below its output in the part's file. */
  readonly exitNote: string | null;
  /** The failure in one line, for the list of parts on the terminal. */
  readonly problem: string | null;
}

/** After a program did not answer, it is not run again for this part. */
async function runAll(commands: readonly Argv[], seconds: number): Promise<readonly Answer[]> {
  const answers: Answer[] = [];
  const hungPrograms = new Set<string>();
  for (const argv of commands) {
    const [name] = argv;
    const answer = hungPrograms.has(name)
      ? failedAnswer(argv, `left out, because ${name} did not answer before`)
      : await answerOf(argv, seconds);
    if (answer.exitNote?.startsWith(noAnswer)) hungPrograms.add(name);
    answers.push(answer);
  }
  return answers;
}

const noAnswer = 'no answer';
const failedAnswer = (argv: Argv, problem: string, output = ''): Answer => ({
  command: argv.join(' '),
  output,
  exitNote: problem,
  problem,
});

/** The exit codes of timeout(1) if the program did not exit in time, or was not found. */
const [timeoutExitCode, notFoundExitCode] = [124, 127];
const anyCode = Array.from({ length: 255 }, (_, at) => at + 1);

/** With timeout(1), the output until then is kept. */
async function answerOf(argv: Argv, seconds: number): Promise<Answer> {
  const [name, ...rest] = argv;
  const isOurs = name === program;
  const realArgv = isOurs ? ourselves(...rest) : argv;
  // Our own commands wait for several daemons and nodes, and report the silent ones.
  const limit = isOurs ? 3 * seconds : seconds;
  try {
    const { stdout, stderr, exitCode } = await runCommand(['timeout', `${limit}`, ...realArgv], {
      accept: anyCode,
      timeoutMs: (limit + 2) * 1000,
    });
    const output = stdout + stderr;
    if (exitCode === timeoutExitCode)
      return failedAnswer(argv, `${noAnswer} within ${limit} s`, output);
    if (exitCode === notFoundExitCode) return failedAnswer(argv, `${name} is not installed`);
    if (exitCode === 0) return { ...failedAnswer(argv, '', output), exitNote: null, problem: null };
    // "status" also exits with 1 if it has found a problem. Then it says so in its answer only.
    const isAnswer = isOurs && stderr === '';
    const [printed = ''] = (stderr || stdout).trim().split('\n');
    const problem = isAnswer ? null : printed.replace(/^✗ /, '') || `exit code ${exitCode}`;
    return { ...failedAnswer(argv, `exit code ${exitCode}`, isAnswer ? stdout : output), problem };
  } catch (error) {
    return failedAnswer(argv, `${noAnswer}: ${messageOf(error)}`);
  }
}

/** JSON has no heading, so that programs can read it. */
function partText(
  { command, output, exitNote }: Answer,
  file: string,
  clean: (text: string) => string,
): string {
  const cleanOutput = clean(output);
  if (file.endsWith('.json') && cleanOutput.startsWith('{'))
    return cleanOutput.slice(0, cleanOutput.indexOf('\n') + 1);
  const truncationNote = cleanOutput.length > maxCharacters ? '… the beginning is left out\n' : '';
  const end = exitNote === null ? '' : `✗ ${clean(exitNote)}\n`;
  return `$ ${clean(command)}\n${truncationNote}${cleanOutput.slice(-maxCharacters)}${end}`;
}
