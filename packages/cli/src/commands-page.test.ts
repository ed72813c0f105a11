import { readFileSync, writeFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { runProgram } from './program.ts';
import { openCommandMachine } from './run/machine.ts';

const file = 'docs/commands.md';

const intro = `# Commands

This page is made from \`krillmanager help COMMAND\`. Its first section explains the options that many commands share.
[krillsync](krillsync.md) has its own page. The
[reference](reference.md) has exit codes and the fields of \`--json\`.
`;

async function helpOf(words: readonly string[]): Promise<string> {
  const stdout = new PassThrough();
  await runProgram(['help', ...words], { ...openCommandMachine(), stdout });
  return textOf(stdout.end());
}

/** Many commands have these options. Only the first section explains them. */
const sharedOption = /^ {2}(--dry-run|--yes|--no-input|--json|-h, --help) .*\n(?: {3,}.*\n)*/gm;

/** An example with no other options only repeats the usage. */
function withoutPlainExamples(help: string, words: readonly string[]): string {
  const example = `^ {2}krillmanager ${words.join(' ')}( --(dry-run|yes|json))*\n`;
  return help.replace(new RegExp(example, 'gm'), '').replace(/Examples:\s*$/, '');
}

function withSharedOptionsInUsage(help: string): string {
  const flags = [...help.matchAll(sharedOption)]
    .filter(([, flag]) => flag !== '-h, --help')
    .map(([, flag]) => ` [${flag}]`);
  const rest = help.replace(sharedOption, '').replace('Options:\n\n', '');
  const ownOptions = rest.includes('Options:') ? ' [options]' : '';
  return rest.replace(/(?<=^Usage: .*) \[options]/, flags.join('') + ownOptions);
}

/** The section of a command, and those of the commands below it. */
async function sectionsOf(words: readonly string[]): Promise<readonly string[]> {
  const help = await helpOf(words);
  const listed = help.match(/^Commands.*:\n(?:.+\n)+/gm)?.join('') ?? '';
  const text =
    words.length === 0 ? help : withoutPlainExamples(withSharedOptionsInUsage(help), words);
  const sections = [`## ${words.join(' ') || 'krillmanager'}\n\n\`\`\`\n${text.trim()}\n\`\`\`\n`];
  for (const name of listed.match(/(?<=^ {2})[a-z-]+/gm) ?? []) {
    if (name !== 'help') sections.push(...(await sectionsOf([...words, name])));
  }
  return sections;
}

/** With KRILLMANAGER_WRITE=1, the test writes the page instead of comparing it. */
test('the manual has the help of all commands', async () => {
  const page = [intro, ...(await sectionsOf([]))].join('\n');
  if (process.env['KRILLMANAGER_WRITE'] === '1') writeFileSync(file, page);
  else expect(readFileSync(file, 'utf8')).toBe(page);
});
