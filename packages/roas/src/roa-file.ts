import { isIP } from 'node:net';
import { canonicalAddress, prefixBits } from '@krillmanager/core';
import type { AspaDefinition } from '@krillmanager/krill-api';
import { readAspas } from './aspa-file.ts';
import { type CaFile, formatCaCsv, parseCaRows } from './ca-file.ts';
import { isAddress } from './read-csv.ts';
import { readTable } from './read-table.ts';
import { type Roa, roaText, sortRoas } from './roa.ts';
import { markText } from './spreadsheet-text.ts';
import { type Cells, notAnAsn, parseAsn, quoted, type TableFormat, wordIn } from './table.ts';

export interface RoaFile extends CaFile<Roa> {
  /** The file has the column "comment". Without it, existing comments stay. */
  readonly hasComments?: boolean;
  /** Of a validator's JSON. */
  readonly aspas?: readonly AspaDefinition[];
}

/** Whether the prefix includes its max_length, as Krill writes it: "2001:db8::/32-48". */
const hasMaxLength = ({ prefix = '' }: Cells): boolean => /\/\d+[-–]\d/.test(prefix);

export const roaFormat: TableFormat<Omit<Roa, 'ca'>> = {
  listName: 'roas',
  columns: ['ca', 'asn', 'prefix', 'max_length', 'comment'],
  noneColumn: 'asn',
  // If max_length were optional, a typo in its name would make more specific routes invalid.
  requiredColumns: (rows) =>
    rows.some(hasMaxLength) ? ['asn', 'prefix'] : ['asn', 'prefix', 'max_length'],
  looksLikeRow: (fields) => fields.some(isAddress),
  parseValues: parseRoa,
};

/**
 * Reads a list of ROAs as CSV or JSON.
 * @param onlyCa the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if it has another form, or lacks a column
 */
export function parseRoaFile(bytes: Uint8Array, onlyCa?: string): RoaFile {
  const table = readTable(bytes, roaFormat);
  const file = parseCaRows(table, roaFormat, onlyCa);
  const firstRows = new Map<string, RoaFile['rows'][number]>();
  const wrong = [...file.wrong];
  for (const row of file.rows) {
    const { line, comment } = firstRows.getOrInsert(`${row.ca} ${roaText(row)}`, row);
    if (comment !== row.comment)
      wrong.push({ line: row.line, why: `${file.unit} ${line} has this ROA with another comment` });
  }
  const hasComments = table.columns.includes('comment');
  return {
    ...file,
    rows: [...firstRows.values()],
    wrong,
    hasComments,
    aspas: readAspas(table.json),
  };
}

export const formatRoaCsv = (roas: readonly Roa[], emptyCas: readonly string[] = []): string =>
  formatCaCsv(
    roaFormat,
    sortRoas(roas).map((roa) => ({ ...roa, comment: markText(roa.comment) })),
    emptyCas,
  );

/** @returns the ROA, or what is wrong */
export function parseRoa(cells: Cells): Omit<Roa, 'ca'> | string {
  const asn = parseAsn(cells.asn);
  if (asn === null) return notAnAsn(cells.asn);

  const prefixText = wordIn(cells.prefix);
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

  const maxLengthText = wordIn(cells.max_length) || (suffix ?? `${length}`);
  const max_length = Number(/^\/?(\d+)(?:\.0+)?$/.exec(maxLengthText)?.[1]);
  if (!(length <= max_length && max_length <= width))
    return `max_length ${quoted(maxLengthText)} is not a number from ${length} to ${width}`;
  if (suffix !== undefined && Number(suffix) !== max_length)
    return `max_length ${max_length} differs from that in ${quoted(prefixText)}`;
  return { asn, prefix, max_length, comment: cells.comment ?? '' };
}
