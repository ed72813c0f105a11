/** The cells of a file of ROAs, ASPAs or routes, before their values are checked. */
import { printable, typedWord, usageError } from '@krillmanager/core';

/** The names of each column in our files and in those of validators and RIRs, without case and punctuation. */
const columnNames = {
  ca: /^ca$/,
  asn: /^(asn?|asnumber|origin(asn?)?)$/,
  prefix: /^(ip)?prefix$/,
  max_length: /^max(imum|imal)?(prefix)?len(gth)?$/,
  comment: /^comments?$/,
  customer: /^customer(as|asn|asid)?$/,
  provider: /^providers?$/,
};
export type Column = keyof typeof columnNames;
export type Cells = Partial<Record<Column, string>>;

export interface TableFormat<Values = unknown> {
  /** The key of the list in JSON. */
  readonly listName: string;
  /** A file's other columns are ignored. */
  readonly columns: readonly Column[];
  /** "none" in this column lists a CA that has no other row. */
  readonly noneColumn?: Column;
  /** The columns that a file with these rows must have. */
  readonly requiredColumns: (rows: readonly Cells[]) => readonly Column[];
  /** Tells a row above the header from a title. */
  readonly looksLikeRow: (fields: readonly string[]) => boolean;
  /** @returns the values apart from the CA, or what is wrong */
  readonly parseValues: (cells: Cells) => Values | string;
}

export interface Table {
  /** What `line` counts, from 1. */
  readonly unit: 'line' | 'entry';
  readonly columns: readonly Column[];
  /** If `cells` is a string, it says what is wrong with the row. */
  readonly rows: readonly { readonly line: number; readonly cells: Cells | string }[];
  readonly commentLines: readonly number[];
  /** The whole file, if it is JSON. */
  readonly json?: unknown;
}

export function columnOf(name: string, { columns }: TableFormat): Column | undefined {
  const plainName = name.toLowerCase().replaceAll(/[\W_]/g, '');
  return columns.find((column) => columnNames[column].test(plainName));
}

export const formHint = ({ columns }: TableFormat): string =>
  `nothing was changed; save it as CSV that begins with ${columns.join()}`;

/** More rows would take many seconds and gigabytes to parse. */
export const maxRows = 150_000;

export const tooManyRows = (units: 'lines' | 'entries') =>
  usageError(
    `the file has more than ${maxRows.toLocaleString('en')} ${units}`,
    "nothing was changed; leave only your own rows in a validator's list, or use one file for each CA",
  );

export const quoted = (value = ''): string => `"${printable(value.slice(0, 60))}"`;

/** A cell without the leading "'" that marks text in a spreadsheet. */
export const wordIn = (cell = ''): string => typedWord(cell).replace(/^'/, '');

export const isNone = (cell = ''): boolean => /^none$/i.test(cell);

export const isNoneRow = (cells: Cells, { columns, noneColumn }: TableFormat): boolean =>
  noneColumn !== undefined &&
  isNone(cells[noneColumn]) &&
  columns.every((column) => ['ca', 'comment', noneColumn].includes(column) || !cells[column]);

export function parseAsn(cell: string | undefined): number | null {
  const asn = Number(/^(?:AS ?)?(\d+)$/i.exec(wordIn(cell))?.[1]);
  return asn < 2 ** 32 ? asn : null;
}

export const notAnAsn = (cell?: string): string =>
  `${quoted(cell)} is not an ASN, such as 64496 or AS64496`;
