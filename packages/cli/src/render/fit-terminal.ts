import { wrapText } from '@krillmanager/core';

const maxColumns = 100;

/** Columns are undefined if the output is no terminal. Then lines stay whole. */
interface Screen {
  readonly columns?: number;
}

/** Breaks lines so that they fit the terminal, each with this many columns of space before it. */
export function fitTerminal(text: string, indent = 0, screen: Screen = process.stderr): string {
  const { columns } = screen;
  const wrappedText =
    columns === undefined ? text : wrapText(text, Math.min(columns, maxColumns) - 1 - indent);
  return wrappedText.replaceAll(/^(?=.)/gm, ' '.repeat(indent));
}

/** An item of a list. What does not fit on its line stands below its text, not below its number. */
export const fitItem = (number: string, text: string, screen: Screen): string =>
  number + fitTerminal(text, number.length, screen).trimStart();
