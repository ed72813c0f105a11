import { isIP } from 'node:net';
import { type CsvRecord, readRecords } from './csv-records.ts';
import { unmarkText } from './spreadsheet-text.ts';
import {
  type Cells,
  type Column,
  columnOf,
  isNone,
  isNoneRow,
  maxRows,
  type Table,
  type TableFormat,
  tooManyRows,
} from './table.ts';

// Reads a table as CSV. The file may have passed through a spreadsheet, and may have comments.
// A line that begins with "#" is not always a comment: a row may begin with "#17 new link", or the error "#N/A".
// Invariant: no row is skipped as a comment, because `apply` would remove its ROA or provider.
// A doubtful line is an error.

interface Header {
  readonly format: TableFormat;
  readonly delimiter: string;
  readonly line: number;
  /** The column at each position; undefined for one that we ignore, such as "Customer". */
  readonly order: readonly (Column | undefined)[];
  readonly joinedFields: string;
}

/** @returns null if the file has no header */
export function readCsvTable(text: string, format: TableFormat): Table | null {
  // A comment may name the columns, too. So a header that begins with "#" is the second choice.
  const header = findHeader(text, format, () => true) ?? findHeader(text, format, () => false);
  if (header === null) return null;
  const content = withoutEmptyEnd(text, header.delimiter);
  const lineEnds = content.matchAll(/\r\n?|\n/g);
  if (!lineEnds.drop(maxRows).next().done) throw tooManyRows('lines');
  const parsed = readRecords(content, header.delimiter, (line) => isComment(line, header));
  const rows = parsed.records.flatMap((record) => {
    const { line, fields } = record;
    if (fields?.join() === header.joinedFields) return [];
    if (line > header.line) return { line, cells: cellsOf(record, header) };
    // A spreadsheet may have sorted the header among the rows.
    const isRow = fields !== null && (format.looksLikeRow(fields) || fields.some(isNone));
    return isRow ? { line, cells: 'it is above the header: move the header to the top' } : [];
  });
  return {
    unit: 'line',
    columns: header.order.filter((column) => column !== undefined),
    rows,
    commentLines: parsed.commentLines.filter((line) => line !== header.line),
  };
}

/** Cuts off the empty rows at the end, such as ",,,". A spreadsheet may save all of its million rows. */
function withoutEmptyEnd(text: string, delimiter: string): string {
  const filler = `${delimiter} \r\n`;
  let end = text.length;
  while (end > 0 && filler.includes(text.charAt(end - 1))) end -= 1;
  const lineEnd = text.slice(end).search(/[\r\n]/);
  return lineEnd < 0 ? text : text.slice(0, end + lineEnd);
}

const headerWithinChars = 16_384;

/** The header is the first record that names two known columns, with any of the usual delimiters. */
function findHeader(text: string, format: TableFormat, skipsHash: () => boolean): Header | null {
  for (const delimiter of ',;\t|') {
    const { records } = readRecords(text.slice(0, headerWithinChars), delimiter, skipsHash);
    for (const { line, fields } of records) {
      const order = fields?.map((name) => columnOf(name, format)) ?? [];
      if (new Set(order.filter(Boolean)).size < 2) continue;
      return { format, delimiter, line, order, joinedFields: String(fields?.join()) };
    }
  }
  return null;
}

export const isAddress = (field: string): boolean => isIP(field.split('/')[0] ?? '') !== 0;

/** Whether the first column has free text, so that a row may begin with "#". */
const beginsWithFreeText = ({ order: [first] }: Header): boolean =>
  first === undefined || first === 'comment';

/** "#N/A", "#NV", "#¡REF!": in all languages, a spreadsheet's errors have only capitals. */
const spreadsheetError = /^#[^\p{Ll}\s]+$/u;
/** "#REF!", "#NAME?", "#N/A". Unlike `spreadsheetError`, it does not match a comment such as "#TODO". */
const englishError = /^#([A-Z/0]+[!?]|N\/A)/;
const numberOrError = /^(AS ?)?\d+$|^#/i;

/** For a line that begins with "#". If it has the values of a row, the "#" must plainly have been put before it. */
function isComment(line: string, header: Header): boolean {
  const fields = line.split(header.delimiter).map((field) => field.replaceAll('"', '').trim());
  const [first = '', ...others] = fields;
  const hasRowValues = others.some((field) => isAddress(field) || numberOrError.test(field));
  if (others.length === 0 || !hasRowValues) return !englishError.test(first);
  // The "#" may belong to the free text. Then the line is a comment only if it is too short for a row.
  if (beginsWithFreeText(header)) return others.length < 2;
  // Otherwise a comment begins with "# ", or is a row once its "#" is removed, as "#AS64496,192.0.2.0/24,24" is.
  if (/^#+\s/.test(first)) return true;
  const bare = first.replace(/^#+/, '');
  const isCaName = /^[\w-]+$/.test(bare) && !spreadsheetError.test(first);
  if (header.order[0] === 'ca') return isCaName;
  const cells = byColumn([bare, ...others], header);
  return bare !== '' && typeof header.format.parseValues(cells) !== 'string';
}

const byColumn = (fields: readonly string[], { order }: Header): Cells =>
  Object.fromEntries(order.flatMap((column, at) => (column ? [[column, fields[at] ?? '']] : [])));

/** @returns the cells, or what is wrong */
function cellsOf({ fields, hasHash }: CsvRecord, header: Header): Cells | string {
  const { order } = header;
  if (fields === null)
    return 'a quote is misplaced: quote the whole field, and double the quotes inside it';
  const [first = ''] = fields;
  const isPlainlyCell = /^#\d/.test(first) || spreadsheetError.test(first);
  // "#17" and "#N/A" are cells. But "#office" may be a row that was commented out, whose ROA must not come back.
  if (hasHash && beginsWithFreeText(header) && !isPlainlyCell)
    return 'it may be a row or a comment: put its first field in quotes, or delete the line';
  if (fields.slice(order.length).some(Boolean))
    return 'it has more fields than the header: quote a field that contains the separator';
  const cells = byColumn(fields, header);
  const lacksValue = order.slice(fields.length).some((column) => column && column !== 'comment');
  if (lacksValue && !isNoneRow(cells, header.format)) return 'it has too few fields';
  return { ...cells, comment: unmarkText(cells.comment ?? '') };
}
