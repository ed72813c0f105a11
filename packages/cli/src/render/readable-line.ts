import { withPlainErrors, wrapText } from '@krillmanager/core';

/** Four lines of a narrow terminal. */
const maxLength = 320;

/**
 * A line of `status` or `events`. It may quote errors of any length, from any program. So it gets
 * words for each errno, and a long one continues on indented lines, a sentence on each.
 */
export function readableLine(line: string): string {
  const text = withPlainErrors(line);
  if (text.length <= maxLength) return text;
  const sentences = text.replaceAll(/(?<=[.;]) +/g, '\n');
  return wrapText(sentences, maxLength)
    .replaceAll(new RegExp(`.{${maxLength}}(?=.)`, 'g'), '$&\n')
    .replaceAll('\n', '\n    ');
}
