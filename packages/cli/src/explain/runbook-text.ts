import { basename, dirname, join } from 'node:path';
import { paths } from '@krillmanager/core';
import type { Runbook } from './read-runbooks.ts';

/** A runbook for a terminal: code is indented, and a link shows a command or a file to open. */
export function runbookText({ markdown, manual }: Runbook, columns: number): string {
  const directory = join(paths.release, dirname(manual));
  const describeLink = (_link: string, text: string, target: string): string =>
    /^[\w-]+\.md$/.test(target)
      ? `${text} (\`krillmanager explain ${basename(target, '.md')}\`)`
      : `${text} (${join(directory, target)})`;
  const proseText = (prose: string): string =>
    prose
      .replaceAll(/^#+ (.*)$/gm, (_line, heading: string) => heading.toUpperCase())
      .replaceAll('**', '')
      .replaceAll(/\[([^\]]+)\]\(([^)]+)\)/g, describeLink)
      // Each paragraph and each item of a list becomes one line.
      .replaceAll(/(?<=.)\n(?!- |\d+\. ) *(?=.)/g, ' ')
      .replaceAll(/.+/g, (line) => wrap(line, columns));
  // Prose and code alternate between the fences.
  return markdown
    .split(/^```.*\n/m)
    .map((part, at) => (at % 2 === 0 ? proseText(part) : part.replaceAll(/^(?=.)/gm, '    ')))
    .join('');
}

export function runbookListText(runbooks: readonly Runbook[], columns: number): string {
  const lines = runbooks.flatMap(({ title, faults, alerts }) => [
    title,
    wrap(`    ${[...faults, ...alerts].join(', ')}`, columns),
  ]);
  return `${lines.join('\n')}\n\nRun "krillmanager explain NAME" with one of these fault codes or alerts.\n`;
}

/** Keeps the indent of a list. A command in backticks stays on one line, so that it can be copied. */
function wrap(line: string, columns: number): string {
  const [marker = ''] = /^ *(- |\d+\. )?/.exec(line) ?? [];
  const [first, ...words] = line.slice(marker.length).match(/(?:`[^`]*`|\S)+/g) ?? [''];
  const lines = [`${marker}${first}`];
  for (const word of words) {
    const longerLine = `${lines.at(-1)} ${word}`;
    if (longerLine.length <= columns) lines[lines.length - 1] = longerLine;
    else lines.push(`${' '.repeat(marker.length)}${word}`);
  }
  return lines.join('\n');
}
