/** Writes users' text into CSV, so that it stays text in a spreadsheet and on a terminal. */
import { stringify } from 'csv-stringify/sync';

/** A spreadsheet may take these for a formula, a number, a truth value or a date. A leading "'" marks them as text. */
const notPlainText =
  /^(\P{L}|(true|false)\s*$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\W*\d)/iu;
const markBeginning = (text: string): string => (notPlainText.test(text) ? `'${text}` : text);

/** No CSV has an escape for them. `unmarkText` cannot bring them back. */
export const withoutControls = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');

/** A spreadsheet that splits only at semicolons ignores our quotes, so a cell also begins after each ";". */
export const markText = (text: string): string =>
  markBeginning(withoutControls(text)).replaceAll(/;(?=['"]*[=+@-])/g, ";'");

export function unmarkText(cell: string): string {
  const text = markBeginning(cell.slice(1)) === cell ? cell.slice(1) : cell;
  return text.replaceAll(/;'(?=['"]*[=+@-])/g, ';');
}

export const csvOf = (columns: readonly string[], records: readonly object[]): string =>
  stringify([...records], { header: true, columns, quoted_match: /;|\s$/ });
