import { isIP } from 'node:net';
import { canonicalAddress, prefixBits, printable, typedWord, usageError } from '@krillmanager/core';
import type { AspaDefinition } from '@krillmanager/krill-api';
import { type Roa, roaText } from './roa.ts';

/** The names of each column in our files and in those of validators and RIRs, without case and punctuation. */
const columnNames = {
  ca: /^ca$/,
  asn: /^(asn?|asnumber|origin(asn?)?)$/,
  prefix: /^(ip)?prefix$/,
  max_length: /^max(imum|imal)?(prefix)?len(gth)?$/,
  comment: /^comments?$/,
};
export type Column = keyof typeof columnNames;
export const columns = Object.keys(columnNames) as Column[];

export function columnOf(name: string): Column | undefined {
  const plain = name.toLowerCase().replaceAll(/[\W_]/g, '');
  return columns.find((column) => columnNames[column].test(plain));
}

export const formHint = `nothing was changed; save it as CSV that begins with ${columns.join()}`;

/** More rows would take many seconds and gigabytes to parse. */
export const maxRows = 150_000;

export const tooManyRows = (units: 'lines' | 'entries') =>
  usageError(
    `the file has more than ${maxRows.toLocaleString('en')} ${units}`,
    "nothing was changed; leave only your own ROAs in a validator's list, or use one file for each CA",
  );

export type Cells = Partial<Record<Column, string>>;

/** The cells that a reader of CSV or JSON finds, before their values are checked. */
export interface RoaTable {
  /** What `line` counts, from 1. */
  readonly unit: 'line' | 'entry';
  readonly columns: readonly Column[];
  /** If `cells` is a string, it says what is wrong with the row. */
  readonly rows: readonly { readonly line: number; readonly cells: Cells | string }[];
  readonly commentLines: readonly number[];
}

export interface RoaFile extends Pick<RoaTable, 'unit' | 'commentLines'> {
  readonly rows: readonly (Roa & { readonly line: number })[];
  readonly wrong: readonly { readonly line: number; readonly why: string }[];
  /** The file has the column "comment". Without it, existing comments stay. */
  readonly hasComments: boolean;
  /** Of a validator's JSON. */
  readonly aspas?: readonly AspaDefinition[];
}

/**
 * @param ca the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if a column is missing
 */
export function parseRows(table: RoaTable, ca: string | undefined): RoaFile {
  const { unit, commentLines } = table;
  checkColumns(table, ca);
  const givenCa = table.columns.includes('ca') ? undefined : ca;
  const rows = new Map<string, RoaFile['rows'][number]>();
  const wrong: RoaFile['wrong'][number][] = [];
  let hasOtherCas = false;
  for (const { line, cells } of table.rows) {
    const roa = typeof cells === 'string' ? cells : parseRow(cells, givenCa);
    if (typeof roa === 'string') wrong.push({ line, why: roa });
    else if (ca !== undefined && roa.ca !== ca) hasOtherCas = true;
    else {
      const key = `${roa.ca} ${roaText(roa)}`;
      const first = rows.get(key) ?? { ...roa, line };
      if (first.comment === roa.comment) rows.set(key, first);
      else wrong.push({ line, why: `${unit} ${first.line} has this ROA with another comment` });
    }
  }
  if (hasOtherCas && rows.size + wrong.length === 0) {
    throw usageError(`the file has no row of CA ${ca}`, 'nothing was changed; correct --ca');
  }
  const hasComments = table.columns.includes('comment');
  return { unit, commentLines, rows: [...rows.values()], wrong, hasComments };
}

/** Whether the prefix includes its max_length, as Krill writes it: "2001:db8::/32-48". */
export const hasMaxLength = ({ prefix = '' }: Cells): boolean => /\/\d+[-–]\d/.test(prefix);

function checkColumns({ columns: fileColumns, rows }: RoaTable, ca: string | undefined): void {
  const duplicate = columns.find(
    (column) => fileColumns.indexOf(column) !== fileColumns.lastIndexOf(column),
  );
  if (duplicate) throw usageError(`the file has the column "${duplicate}" twice`, formHint);
  // If max_length were optional, a typo in its name would make more specific routes invalid.
  const isInPrefix = rows.some(({ cells }) => typeof cells !== 'string' && hasMaxLength(cells));
  const needed = ['asn', 'prefix', ...(isInPrefix ? [] : ['max_length' as const])] as const;
  const missing = needed.find((each) => !fileColumns.includes(each));
  if (missing) throw usageError(`the file has no column "${missing}"`, formHint);
  if (ca !== undefined || fileColumns.includes('ca')) return;
  throw usageError('the file has no column "ca"', 'nothing was changed; name the CA with --ca');
}

export const quoted = (value = ''): string => `"${printable(value).slice(0, 60)}"`;
/** A cell without the leading "'" that marks text in a spreadsheet. */
const word = (cell = ''): string => typedWord(cell).replace(/^'/, '');

export function parseAsn(cell: string | undefined): number | null {
  const asn = Number(/^(?:AS ?)?(\d+)$/i.exec(word(cell))?.[1]);
  return asn < 2 ** 32 ? asn : null;
}

/** @returns the ROA, or what is wrong */
export function parseRow(cells: Cells, givenCa?: string): Roa | string {
  const ca = givenCa ?? word(cells.ca);
  if (ca === '') return 'it names no CA';
  // With --ca, such a row would otherwise be skipped silently, as one of another CA.
  if (ca.startsWith('#'))
    return `${quoted(ca)} is not the name of a CA; a comment begins with "# "`;
  const asn = parseAsn(cells.asn);
  if (asn === null) return `${quoted(cells.asn)} is not an ASN, such as 64496 or AS64496`;

  const prefixText = word(cells.prefix);
  if (isIP(prefixText))
    return `${quoted(prefixText)} is not a prefix: its length belongs in the same field, as in 192.0.2.0/24`;
  const [, address = '', digits, suffix] =
    /^([\da-f.:]+)\/(\d+)(?:[-–](\d+))?$/i.exec(prefixText) ?? [];
  const [length, width] = [Number(digits), isIP(address) === 4 ? 32 : 128];
  if (!isIP(address) || length > width)
    return `${quoted(cells.prefix)} is not a prefix, such as 192.0.2.0/24`;
  const prefix = `${canonicalAddress(address)}/${length}`;
  const firstHostBit = 1 + length; // `prefixBits` begins with one character for the family.
  if (prefixBits(address).includes('1', firstHostBit)) return `${prefix} has host bits set`;

  const maxLengthText = word(cells.max_length) || (suffix ?? `${length}`);
  const max_length = Number(/^\/?(\d+)(?:\.0+)?$/.exec(maxLengthText)?.[1]);
  if (!(length <= max_length && max_length <= width))
    return `max_length ${quoted(maxLengthText)} is not a number from ${length} to ${width}`;
  if (suffix !== undefined && Number(suffix) !== max_length)
    return `max_length ${max_length} differs from that in ${quoted(prefixText)}`;
  return { ca, asn, prefix, max_length, comment: cells.comment ?? '' };
}
